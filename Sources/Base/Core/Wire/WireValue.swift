/// A value with one encoding, the same on links and in files.
package protocol WireValue {
    func write(to writer: inout WireWriter)
    @_lifetime(reader: copy reader)
    init(from reader: inout WireReader) throws(WireError)
}

extension WireWriter {
    /// Writes the number of an enumeration's case, and its values.
    package mutating func put<each Value: WireValue>(case kind: UInt8, _ values: repeat each Value)
    {
        byte(kind)
        put(repeat each values)
    }

    package mutating func put<each Value: WireValue>(_ values: repeat each Value) {
        for value in repeat each values { value.write(to: &self) }
    }
}

extension WireReader {
    @_lifetime(self: copy self)
    package mutating func next<Value: WireValue>() throws(WireError) -> Value {
        try Value(from: &self)
    }
}

extension UInt64: WireValue {
    package func write(to writer: inout WireWriter) { writer.varint(self) }

    @_lifetime(reader: copy reader)
    package init(from reader: inout WireReader) throws(WireError) {
        self = try reader.varint()
    }
}

/// In milliseconds. It is never negative, and leaves room for additions.
extension Duration: WireValue {
    package func write(to writer: inout WireWriter) {
        writer.varint(UInt64(clamping: wholeMilliseconds))
    }

    @_lifetime(reader: copy reader)
    package init(from reader: inout WireReader) throws(WireError) {
        self = .milliseconds(try reader.count(max: 1 << 60))
    }
}

extension Bool: WireValue {
    package func write(to writer: inout WireWriter) { writer.byte(self ? 1 : 0) }

    @_lifetime(reader: copy reader)
    package init(from reader: inout WireReader) throws(WireError) {
        self = try reader.count(max: 1) == 1
    }
}

/// A key, a name or a URL.
extension String: WireValue {
    private static let wireBytesMax = 512

    package func write(to writer: inout WireWriter) { writer.text(self) }

    @_lifetime(reader: copy reader)
    package init(from reader: inout WireReader) throws(WireError) {
        self = try reader.text(maxBytes: Self.wireBytesMax)
    }
}

extension Optional: WireValue where Wrapped: WireValue {
    package func write(to writer: inout WireWriter) {
        writer.put(self != nil)
        self?.write(to: &writer)
    }

    @_lifetime(reader: copy reader)
    package init(from reader: inout WireReader) throws(WireError) {
        self = try Bool(from: &reader) ? try Wrapped(from: &reader) : nil
    }
}

extension Array: WireValue where Element: WireValue {
    package func write(to writer: inout WireWriter) {
        writer.count(count)
        for element in self { element.write(to: &writer) }
    }

    @_lifetime(reader: copy reader)
    package init(from reader: inout WireReader) throws(WireError) {
        self = []
        for _ in 0..<(try reader.count(max: reader.remaining)) { append(try reader.next()) }
    }
}
