/// Maps the many ways to write a Latin or Persian letter to one of them.
enum LetterFolding {
    /// Returns the plain lower-case form: nothing for accents, vowel marks, the Persian stretching
    /// stroke and invisible characters, and two letters for a ligature.
    ///
    /// - Parameter spellsSymbols: whether symbols such as ™ and ① become their letters and digits.
    static func fold(_ scalar: Unicode.Scalar, spellsSymbols: Bool) -> String {
        guard !scalar.isASCII, table[scalar] == nil, spellsSymbols || !isSpelledSymbol(scalar),
            let plain = CompatibilityForms.plain[scalar]
        else { return foldPlain(scalar) }
        return plain.map(foldPlain).joined()
    }

    static func isSpelledSymbol(_ scalar: Unicode.Scalar) -> Bool {
        !scalar.isASCII && !scalar.properties.isAlphabetic
            && CompatibilityForms.plain[scalar] != nil
    }

    private static func foldPlain(_ scalar: Unicode.Scalar) -> String {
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
        "a": "аАαΑẚ", "b": "вВβΒ", "c": "сСϲ", "e": "еЕёЁεΕ", "h": "нНһ", "i": "іІїЇιΙ", "j": "јЈ",
        "k": "кКκΚ", "m": "мМ", "o": "оОοΟ", "p": "рРρΡ", "s": "ѕЅ", "t": "тТτΤ", "u": "υΥ",
        "x": "хХχΧ", "y": "уУ", "ss": "ßẞ", "'": "’ʼ", "": "\u{640}",
        "ا": "أإٱ",
        "ک": "كڪ",
        "و": "ؤۆ",
        "ه": "ةۀہھە",
        "ی": "يىئےې",
    ]

    /// Latin letters with accents, small capitals, and letters in parentheses or on black. NFKC does
    /// not make these plain.
    private static let latinBlocks: [ClosedRange<UInt32>] = [
        0xC0...0x2AF, 0x1D00...0x1D22, 0x1E00...0x1EFF, 0x249C...0x24B5, 0xA730...0xA731,
        0xA7AF...0xA7AF, 0x1F110...0x1F129, 0x1F150...0x1F169, 0x1F170...0x1F189,
    ]

    /// The plain letter is taken from a character's name, which Unicode never changes.
    private static let table: [Unicode.Scalar: String] = {
        var table: [Unicode.Scalar: String] = [:]
        for value in latinBlocks.joined() {
            guard let scalar = Unicode.Scalar(value), let name = scalar.properties.name,
                !scalar.properties.isAlphabetic || CompatibilityForms.plain[scalar] == nil,
                let letter = name.split(separator: " ").prefix(while: { $0 != "WITH" }).last,
                letter.count == 1
            else { continue }
            table[scalar] = letter.lowercased()
        }
        for (plain, variants) in lookalikes {
            for scalar in variants.unicodeScalars { table[scalar] = plain }
        }
        return table
    }()
}
