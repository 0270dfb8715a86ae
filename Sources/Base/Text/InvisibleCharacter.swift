/// A character that looks like a plain space or like nothing. Web pages and word processors put them into
/// text, and copying takes them along into a configuration.
package struct InvisibleCharacter: Equatable, CustomStringConvertible {
    package let scalar: Unicode.Scalar

    /// Returns nil for visible characters, the plain space, tabs and ASCII line ends.
    package init?(_ scalar: Unicode.Scalar) {
        guard scalar.value >= 0x80 else { return nil }
        switch scalar.properties.generalCategory {
        case .spaceSeparator, .lineSeparator, .paragraphSeparator, .format: self.scalar = scalar
        default: return nil
        }
    }

    /// `a non-breaking space (U+00A0)`.
    package var description: String {
        let name =
            switch scalar.value {
            case 0xA0, 0x202F: "a non-breaking space"
            case 0x200B...0x200D, 0x2060, 0xFEFF: "an invisible character of no width"
            case 0x200E, 0x200F, 0x061C, 0x202A...0x202E, 0x2066...0x2069:
                "an invisible mark for the direction of writing"
            case 0xAD: "an invisible hyphen"
            default: scalar.properties.isWhitespace ? "an unusual space" : "an invisible character"
            }
        let digits = String(scalar.value, radix: 16, uppercase: true)
        return
            "\(name) (U+\(String(repeating: "0", count: max(0, 4 - digits.utf8.count)))\(digits))"
    }
}
