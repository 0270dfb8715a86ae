/// A text in plain lower-case letters, which can be split into words in several ways.
struct FoldedText {
    typealias Word = [Unicode.Scalar]

    private enum Kind { case letter, digit, picture, space, punctuation }

    private struct Sign {
        let scalar: Unicode.Scalar
        let kind: Kind
        /// Whether it was a capital after a small letter, as in "BigName".
        let startsWord: Bool
    }

    private var signs: [Sign] = []

    /// Digits and symbols that stand for Latin letters. "1" and "|" may be "i" or "l".
    private static let substitutes: [Unicode.Scalar: Unicode.Scalar] = [
        "0": "o", "3": "e", "4": "a", "5": "s", "7": "t", "8": "b", "9": "g", "@": "a", "$": "s",
        "!": "i", "€": "e",
    ]
    /// Words of one letter, which may stand before a word that is spelled out.
    private static let shortWords: Set<Unicode.Scalar> = ["a", "i", "u", "و"]

    init(_ text: String, spellsSymbols: Bool = true) {
        var followsSmall = false
        for original in text.unicodeScalars {
            let startsWord = followsSmall && original.properties.isUppercase
            for scalar in LetterFolding.fold(original, spellsSymbols: spellsSymbols).unicodeScalars
            {
                signs.append(Sign(scalar: scalar, kind: Self.kind(scalar), startsWord: startsWord))
            }
            followsSmall = original.properties.isLowercase
        }
    }

    private static func kind(_ scalar: Unicode.Scalar) -> Kind {
        if scalar.properties.isAlphabetic { return .letter }
        if scalar.properties.isWhitespace { return .space }
        switch scalar.properties.generalCategory {
        case .decimalNumber: return .digit
        case .otherSymbol: return .picture
        default: return .punctuation
        }
    }

    /// Every way in which a reader may understand the text. Only single letters are joined across
    /// spaces, because two ordinary words often contain a third.
    var readings: Set<[Word]> {
        var readings: Set = [words, disguisedWords(stroke: "i"), disguisedWords(stroke: "l")]
        for words in readings {
            readings.insert(Self.joinLetters(words, exceptFirst: []))
            readings.insert(Self.joinLetters(words, exceptFirst: Self.shortWords))
        }
        return readings
    }

    /// The words as written. Punctuation separates them; a number or an emoji is a word.
    var words: [Word] {
        var words: [Word] = []
        var previous = Kind.space
        for sign in signs {
            defer { previous = sign.kind }
            guard sign.kind != .space, sign.kind != .punctuation else { continue }
            if sign.kind != previous || sign.kind == .picture || sign.startsWord {
                words.append([])
            }
            words[words.count - 1].append(sign.scalar)
        }
        return words
    }

    /// The words between spaces, with substitutes as letters and without other punctuation.
    ///
    /// - Parameter stroke: the letter that "1" and "|" stand for.
    private func disguisedWords(stroke: Unicode.Scalar) -> [Word] {
        // An apostrophe separates too: "he'll" is not "hell".
        signs.split { $0.kind == .space || $0.scalar == "'" }.compactMap { part in
            var part = part
            while let last = part.last, last.kind == .punctuation, last.scalar != "$" {
                part.removeLast()
            }
            guard part.contains(where: { $0.kind == .letter }) else {
                return part.isEmpty ? nil : part.map(\.scalar)
            }
            let isLatin = part.contains { $0.kind == .letter && $0.scalar.isASCII }
            return part.compactMap { sign in
                if sign.kind == .letter { return sign.scalar }
                guard isLatin else { return nil }
                return "1|".unicodeScalars.contains(sign.scalar)
                    ? stroke : Self.substitutes[sign.scalar]
            }
        }
    }

    /// Joins each row of single letters to one word.
    private static func joinLetters(_ words: [Word], exceptFirst: Set<Unicode.Scalar>) -> [Word] {
        var joined: [Word] = []
        var row = 0
        for word in words {
            row = word.count == 1 && word[0].properties.isAlphabetic ? row + 1 : 0
            if row > 2 || row == 2 && !exceptFirst.contains(joined[joined.count - 1][0]) {
                joined[joined.count - 1] += word
            } else {
                joined.append(word)
            }
        }
        return joined
    }
}
