extension JSONScanner {
    /// Reads the next value as an integer. A number with a fraction or an exponent, even `1.0`,
    /// throws `.notAnInteger`. One that does not fit into `Int64` throws `.outOfRange`.
    @_lifetime(self: copy self)
    public mutating func int() throws(JSONError) -> Int64 {
        try expect(.number)
        let end = scalarEnd
        var index = position
        let negative = bytes.byte(index) == UInt8(ascii: "-")
        if negative { index += 1 }
        // This comes first, so that 1e99 and 99999999999999999999.5 are reported as not integers.
        for place in index..<end where !bytes.byte(place).isDigit {
            throw .notAnInteger(at: position)
        }
        var value: Int64 = 0
        while index < end {
            let digit = Int64(bytes.byte(index) - UInt8(ascii: "0"))
            let (product, overflow) = value.multipliedReportingOverflow(by: 10)
            let (sum, carry) =
                negative
                ? product.subtractingReportingOverflow(digit)
                : product.addingReportingOverflow(digit)
            guard !overflow, !carry else { throw .outOfRange(at: position) }
            value = sum
            index += 1
        }
        skip()
        return value
    }

    /// Reads the next value as an integer. Throws `.outOfRange` if it is not in `range`.
    @_lifetime(self: copy self)
    public mutating func int(in range: ClosedRange<Int>) throws(JSONError) -> Int {
        let start = self.position
        try expect(.number)
        var ahead = self
        let value = try ahead.int()
        guard let small = Int(exactly: value), range.contains(small) else {
            throw .outOfRange(at: start)
        }
        skip()
        return small
    }

    /// Reads the next value as the nearest double. Throws `.outOfRange` if that is infinite.
    @_lifetime(self: copy self)
    public mutating func double() throws(JSONError) -> Double {
        try expect(.number)
        let (start, end) = (position, scalarEnd)
        let text = String(unsafeUninitializedCapacity: end - start) { buffer in
            for index in start..<end {
                buffer.initializeElement(at: index - start, to: bytes.byte(index))
            }
            return end - start
        }
        guard let value = Double(text), value.isFinite else { throw .outOfRange(at: start) }
        skip()
        return value
    }

    @_lifetime(self: copy self)
    public mutating func bool() throws(JSONError) -> Bool {
        try expect(.bool)
        let value = bytes.byte(position) == UInt8(ascii: "t")
        skip()
        return value
    }

    /// Skips the next value if it is `null`.
    ///
    /// - Returns: whether it was `null`. Any other value can still be read.
    @_lifetime(self: copy self)
    public mutating func null() -> Bool {
        guard kind == .null else { return false }
        skip()
        return true
    }

    /// Reads the next value as a string and decodes its escapes. Throws `.loneSurrogate` if that
    /// gives no valid text.
    @_lifetime(self: copy self)
    public mutating func string() throws(JSONError) -> String {
        try expect(.string)
        guard let value = text(from: position + 1) else { throw .loneSurrogate(at: position) }
        skip()
        return value
    }

    /// Skips the next string if it equals `literal`.
    ///
    /// - Returns: whether it did. Any other string can still be read.
    @_lifetime(self: copy self)
    public mutating func string(is literal: StaticString) throws(JSONError) -> Bool {
        try expect(.string)
        guard text(from: position + 1, is: literal) else { return false }
        skip()
        return true
    }

    /// Reads the next value, a string of at most eight ASCII characters, into one integer: the
    /// first character is in the lowest byte. So a keyword can be compared without allocating a
    /// string.
    ///
    /// - Returns: `nil` if the string is longer or has a character outside of U+0001...U+007F. It
    ///   can still be read then.
    @_lifetime(self: copy self)
    public mutating func shortASCII() throws(JSONError) -> UInt64? {
        try expect(.string)
        var text = JSONText(bytes, from: position + 1)
        var (word, shift): (UInt64, UInt64) = (0, 0)
        while let byte = text.next() {
            guard (1..<0x80).contains(byte), shift < 64 else { return nil }
            word |= UInt64(byte) << shift
            shift += 8
        }
        skip()
        return word
    }

    /// The integer that `shortASCII` returns for this text, which has at most eight ASCII
    /// characters.
    public static func word(_ text: StaticString) -> UInt64 {
        text.withUTF8Buffer { buffer in
            precondition(buffer.count <= 8, "the text has more than eight characters")
            return buffer.reversed().reduce(0) { $0 << 8 | UInt64($1) }
        }
    }

    /// Copies the string whose opening quote is just before `start`.
    ///
    /// - Returns: `nil` if it has half a surrogate pair.
    func text(from start: Int) -> String? {
        var end = start
        var hasEscape = false
        while bytes.byte(end) != UInt8(ascii: "\"") {
            let isEscape = bytes.byte(end) == UInt8(ascii: "\\")
            hasEscape = hasEscape || isEscape
            end += isEscape ? 2 : 1
        }
        guard hasEscape else {
            return bytes.extracting(start..<end).withUnsafeBytes {
                String(decoding: $0, as: UTF8.self)
            }
        }
        var hasLoneSurrogate = false
        // An escape is never shorter than the character that it encodes, so the capacity is enough.
        let text = String(unsafeUninitializedCapacity: end - start) { buffer in
            var text = JSONText(bytes, from: start)
            var count = 0
            while let byte = text.next() {
                buffer.initializeElement(at: count, to: byte)
                count += 1
            }
            hasLoneSurrogate = text.hasLoneSurrogate
            return count
        }
        return hasLoneSurrogate ? nil : text
    }

    /// Whether the string whose opening quote is just before `start` equals `literal`.
    func text(from start: Int, is literal: StaticString) -> Bool {
        literal.withUTF8Buffer { buffer in
            var text = JSONText(bytes, from: start)
            for byte in buffer where text.next() != byte { return false }
            return text.next() == nil
        }
    }
}
