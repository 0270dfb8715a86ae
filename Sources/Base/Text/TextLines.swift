/// The lines of a text, without their line feeds. Unlike `split`, it takes no memory for each line.
package struct TextLines: Sequence, IteratorProtocol {
    private var rest: ArraySlice<UInt8>

    package init(_ text: [UInt8]) { rest = text[...] }

    package mutating func next() -> ArraySlice<UInt8>? {
        guard !rest.isEmpty else { return nil }
        let line = rest.prefix { $0 != UInt8(ascii: "\n") }
        rest = rest.dropFirst(line.count + 1)
        return line
    }
}
