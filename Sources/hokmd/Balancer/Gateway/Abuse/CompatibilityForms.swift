/// The plain characters behind superscripts, ligatures, and circled, full-width and similar
/// characters: Unicode's normalisation form NFKC (UAX #15), which the standard library lacks.
///
/// `table` has entries in hexadecimal: `FB01=66+69` for one character, and `FF21-FF3A=41` for a
/// range whose replacements count up.
enum CompatibilityForms {
    static let plain: [Unicode.Scalar: [Unicode.Scalar]] = {
        var plain: [Unicode.Scalar: [Unicode.Scalar]] = [:]
        for entry in table.split(whereSeparator: \.isWhitespace) {
            let sides = entry.split(separator: "=").map { side in
                side.split { !$0.isHexDigit }.compactMap { UInt32($0, radix: 16) }
            }
            let first = sides[0][0]
            let last = sides[0][sides[0].count - 1]
            for value in first...last {
                guard let scalar = Unicode.Scalar(value) else { continue }
                plain[scalar] = sides[1].compactMap { Unicode.Scalar($0 + value - first) }
            }
        }
        return plain
    }()
}
