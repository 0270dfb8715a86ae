extension JSONScanner {
    /// Reads the next value as an integer, however it is written: JSON has one type of number, and
    /// some encoders write `1.0` or `1e3`. The value is exact, also beyond 2^53.
    ///
    /// - Throws: `.notAnInteger` if the number is not whole, and `.outOfRange` if it does not fit
    ///   into `Int64`.
    @_lifetime(self: copy self)
    public mutating func int() throws(JSONError) -> Int64 {
        try expect(.number)
        let negative = bytes.byte(position) == UInt8(ascii: "-")
        let start = negative ? position + 1 : position
        let end = scalarEnd
        let (digitsEnd, zeros) = isDigitsOnly(start..<end) ? (end, 0) : try wholePart(start..<end)
        var value: Int64 = 0
        for index in start..<digitsEnd + zeros {
            let byte = index < digitsEnd ? bytes.byte(index) : UInt8(ascii: "0")
            guard byte.isDigit else { continue }
            let digit = Int64(byte - UInt8(ascii: "0"))
            let (product, overflow) = value.multipliedReportingOverflow(by: 10)
            let (sum, carry) =
                negative
                ? product.subtractingReportingOverflow(digit)
                : product.addingReportingOverflow(digit)
            guard !overflow, !carry else { throw .outOfRange(at: position) }
            value = sum
        }
        skip()
        return value
    }

    /// Whether the next value, a number, has neither a fraction nor an exponent.
    var isWrittenAsInteger: Bool { isDigitsOnly(position + 1..<scalarEnd) }

    private func isDigitsOnly(_ range: Range<Int>) -> Bool {
        for index in range where !bytes.byte(index).isDigit { return false }
        return true
    }

    /// Applies the exponent of a number without a sign.
    ///
    /// - Returns: the end of the digits that count, and how many zeros follow them.
    private func wholePart(_ number: Range<Int>) throws(JSONError) -> (end: Int, zeros: Int) {
        var end = number.lowerBound
        var point: Int?
        while end < number.upperBound, bytes.byte(end) | 0x20 != UInt8(ascii: "e") {
            if bytes.byte(end) == UInt8(ascii: ".") { point = end }
            end += 1
        }
        var exponent = 0
        var isNegative = false
        for index in end..<number.upperBound {
            let byte = bytes.byte(index)
            if byte == UInt8(ascii: "-") { isNegative = true }
            // A larger exponent moves all digits beyond the point or beyond `Int64` just the same.
            if byte.isDigit {
                exponent = min(exponent * 10 + Int(byte - UInt8(ascii: "0")), number.count + 20)
            }
        }
        var zeros = (isNegative ? -exponent : exponent) - (point.map { end - $0 - 1 } ?? 0)
        while zeros < 0, end > number.lowerBound {
            end -= 1
            guard end != point else { continue }
            guard bytes.byte(end) == UInt8(ascii: "0") else { throw .notAnInteger(at: position) }
            zeros += 1
        }
        return (end, max(zeros, 0))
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
        let start = position
        let end = scalarEnd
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
        var word: UInt64 = 0
        var shift: UInt64 = 0
        while let byte = text.next() {
            guard (1..<0x80).contains(byte), shift < 64 else { return nil }
            word |= UInt64(byte) << shift
            shift += 8
        }
        skip()
        return word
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
