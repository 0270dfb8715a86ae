extension BinaryInteger {
    /// The digits of the number in lower case, after as many zeros as `width` digits need.
    package func zeroPadded(to width: Int, radix: Int = 10) -> String {
        let digits = String(self, radix: radix)
        return String(repeating: "0", count: Swift.max(0, width - digits.utf8.count)) + digits
    }
}

extension FixedWidthInteger where Self: UnsignedInteger {
    /// Two hexadecimal digits in lower case for each byte of the type.
    package var hexText: String { zeroPadded(to: Self.bitWidth / 4, radix: 16) }
}

// The time of these conversions depends on the bytes, so keys are converted by libsodium instead.
extension Sequence<UInt8> {
    /// Two hexadecimal digits in lower case for each byte.
    package var hexText: String {
        let digits = Array("0123456789abcdef".utf8)
        var text: [UInt8] = []
        for byte in self {
            text.append(digits[Int(byte >> 4)])
            text.append(digits[Int(byte & 15)])
        }
        return String(decoding: text, as: UTF8.self)
    }
}

extension [UInt8] {
    /// Returns nil unless the text is an even number of hexadecimal digits, in either case.
    package init?(hexText text: some StringProtocol) {
        let digits = text.utf8.compactMap { Character(Unicode.Scalar($0)).hexDigitValue }
        guard digits.count == text.utf8.count, digits.count.isMultiple(of: 2) else { return nil }
        self = stride(from: 0, to: digits.count, by: 2).map { (index: Int) -> UInt8 in
            let high: Int = digits[index] << 4
            return UInt8(high | digits[index + 1])
        }
    }
}

/// Formats a number with a fixed number of decimals.
package func fixed(_ value: Double, _ digits: Int) -> String {
    var scale = 1
    for _ in 0..<digits { scale *= 10 }
    let scaled = (value * Double(scale)).rounded()
    guard scaled.isFinite, abs(scaled) < 1e15 else { return "\(value)" }
    let whole = Int(abs(scaled))
    let sign = scaled < 0 ? "-" : ""
    guard digits > 0 else { return "\(sign)\(whole)" }
    return "\(sign)\(whole / scale).\((whole % scale).zeroPadded(to: digits))"
}
