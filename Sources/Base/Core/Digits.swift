internal import CSodium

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

extension Sequence<UInt8> {
    /// Two hexadecimal digits in lower case for each byte.
    package var hexText: String {
        var digits = hexDigits
        digits.removeLast()
        return String(decoding: digits, as: UTF8.self)
    }

    /// The same as bytes, which the caller can wipe, with a terminating zero.
    package var hexDigits: [UInt8] {
        let bytes = [UInt8](self)
        var digits = [UInt8](repeating: 0, count: 2 * bytes.count + 1)
        sodium_bin2hex(&digits, 2 * bytes.count + 1, bytes, bytes.count)
        return digits
    }
}

extension [UInt8] {
    /// Returns nil unless the text is an even number of hexadecimal digits, in either case.
    package init?(hexText text: some StringProtocol) { self.init(hexDigits: text.utf8) }

    /// The same for a secret: no copy of the digits stays in memory.
    package init?(hexDigits text: some Collection<UInt8>) {
        var digits = [UInt8](text)
        defer { sodium_memzero(&digits, digits.count) }
        self.init(repeating: 0, count: digits.count / 2)
        guard sodium_hex2bin(&self, digits.count / 2, digits, digits.count, nil, nil, nil) == 0
        else { return nil }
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
