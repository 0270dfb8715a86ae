/// Maps the many ways to write a Latin or Persian letter to one of them.
enum LetterFolding {
    /// Returns the plain lower-case form: nothing for accents, vowel marks, the Persian stretching
    /// stroke and invisible characters, and two letters for a ligature.
    static func fold(_ scalar: Unicode.Scalar) -> String {
        if let plain = table[scalar] { return plain }
        let properties = scalar.properties
        switch properties.generalCategory {
        case .nonspacingMark, .enclosingMark, .format: return ""
        case .decimalNumber: return String(Int(properties.numericValue ?? 0))
        default: return properties.isDefaultIgnorableCodePoint ? "" : properties.lowercaseMapping
        }
    }

    /// Cyrillic and Greek letters that look Latin, and the Arabic and Urdu forms of Persian letters.
    /// Letters that only sound alike stay apart, as do alef and alef with madda: they tell
    /// ordinary words from each other.
    private static let lookalikes: KeyValuePairs<String, String> = [
        "a": "аАαΑ", "b": "вВβΒ", "c": "сСϲ", "e": "еЕёЁεΕ", "h": "нНһ", "i": "іІїЇιΙ", "j": "јЈ",
        "k": "кКκΚ", "m": "мМ", "o": "оОοΟ", "p": "рРρΡ", "s": "ѕЅ", "t": "тТτΤ", "u": "υΥ",
        "x": "хХχΧ", "y": "уУ", "ss": "ßẞ", "'": "’ʼ", "": "\u{640}",
        "ا": "أإٱ",
        "ک": "كڪ",
        "و": "ؤۆ",
        "ه": "ةۀہھە",
        "ی": "يىئےې",
        "لا": "\u{FEF7}\u{FEF8}\u{FEF9}\u{FEFA}\u{FEFB}\u{FEFC}",
    ]

    /// Latin letters with accents, small capitals, and circled, full-width and mathematical letters.
    private static let latinBlocks: [ClosedRange<UInt32>] = [
        0xC0...0x2AF, 0x1D00...0x1D22, 0x1E00...0x1EFF, 0x2102...0x2134, 0x249C...0x24E9,
        0xA730...0xA731, 0xFF21...0xFF5A, 0x1D400...0x1D6A3, 0x1F130...0x1F189,
    ]
    /// The isolated, initial, medial and final forms of Arabic letters.
    private static let arabicFormBlocks: [ClosedRange<UInt32>] = [0xFB50...0xFBFF, 0xFE80...0xFEF4]

    /// The standard library has no compatibility decomposition, so the table is derived from the
    /// characters' names, which Unicode never changes.
    private static let table: [Unicode.Scalar: String] = {
        var table: [Unicode.Scalar: String] = [:]
        for (scalar, name) in names(in: latinBlocks) {
            guard let letter = name.prefix(while: { $0 != "WITH" }).last, letter.count == 1
            else { continue }
            table[scalar] = letter.lowercased()
        }
        for (plain, variants) in lookalikes {
            for scalar in variants.unicodeScalars { table[scalar] = plain }
        }
        var arabic: [[Substring]: String] = [:]
        for (scalar, name) in names(in: [0x621...0x6D5]) {
            arabic[name] = table[scalar] ?? String(scalar)
        }
        for (scalar, name) in names(in: arabicFormBlocks) {
            table[scalar] = arabic[Array(name.dropLast(2))]
        }
        return table
    }()

    private static func names(in blocks: [ClosedRange<UInt32>]) -> [(Unicode.Scalar, [Substring])] {
        blocks.joined().compactMap { value in
            guard let scalar = Unicode.Scalar(value), let name = scalar.properties.name
            else { return nil }
            return (scalar, name.split(separator: " "))
        }
    }
}
