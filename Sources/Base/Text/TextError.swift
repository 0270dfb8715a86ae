/// The reason why a text can't be decoded or parsed, with the position of the first invalid byte.
package struct TextError: Error, Hashable, CustomStringConvertible {
    /// Counted from 1.
    package let line: Int
    /// Counted from 1, in Unicode scalars, as editors show it.
    package let column: Int
    /// One line, without a full stop.
    package let reason: String

    package init(line: Int, column: Int, reason: String) {
        self.line = line
        self.column = column
        self.reason = reason
    }

    /// An error at the position that follows this UTF-8 text.
    package init(after text: ArraySlice<UInt8>, reason: String) {
        var line = 1
        var column = 1
        var previous: UInt8 = 0
        for byte in text {
            switch byte {
            case UInt8(ascii: "\n") where previous == UInt8(ascii: "\r"): break
            case UInt8(ascii: "\n"), UInt8(ascii: "\r"):
                line = line + 1
                column = 1
            case 0x80..<0xC0: break
            default: column += 1
            }
            previous = byte
        }
        self.init(line: line, column: column, reason: reason)
    }

    package var description: String { "\(line):\(column): \(reason)" }

    /// The form for a message in which no file's name precedes the position.
    package var sentence: String { "\(reason) (line \(line), column \(column))" }
}
