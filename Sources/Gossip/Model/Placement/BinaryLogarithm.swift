/// A binary logarithm of hash values in integer arithmetic, so that every machine computes the same
/// result.
///
/// A hash h stands for the fraction u = h / 2⁶⁴, which is evenly distributed over 0..<1. `negativeLog`
/// is -log₂ u as a fixed-point number with 36 fractional bits: from 1 for the greatest hash to a
/// little over 64 · 2³⁶. A greater hash never has a greater scarcity.
///
/// The result is interpolated linearly in a table of 256 steps. Its error is at most 0.4 %, so
/// servers get their share of the rooms with that precision. The C library's logarithm can't be
/// used, since versions of the library differ in the last bit.
enum BinaryLogarithm {
    static let fractionBits: UInt64 = 36

    /// floor(2³⁶ · log₂(1 + i / 256)) for i in 0...256.
    static let table: [UInt64] = (0...256).map { step in
        guard step < 256 else { return 1 << fractionBits }
        // Squaring the value doubles its logarithm. The next bit is 1 if the square reaches 2.
        var value: UInt64 = (1 << 62) + (UInt64(step) << 54)
        var logarithm: UInt64 = 0
        for _ in 0..<fractionBits {
            let square = value.multipliedFullWidth(by: value)
            value = square.high << 2 | square.low >> 62
            logarithm <<= 1
            if value >= 1 << 63 {
                value >>= 1
                logarithm |= 1
            }
        }
        return logarithm
    }

    /// `table` is a parameter because reading a global costs more than the rest of the function.
    @inline(__always)
    static func negativeLog(of hash: UInt64, table: [UInt64]) -> UInt64 {
        let zeros = UInt64((hash | 1).leadingZeroBitCount)
        let mantissa = ((hash | 1) << zeros) << 1
        let step = Int(mantissa >> 56)
        let rest = (mantissa << 8) >> 40
        let low = table[step]
        let logarithm = low + ((table[step + 1] - low) * rest) >> 24
        return ((1 + zeros) << fractionBits) - logarithm
    }
}
