// Parses the operator's list. docs/security.md describes its format.
extension WordFilter {
    public struct ListError: Error, Equatable {
        /// Counted from 1.
        public let line: Int
        public let reason: String
    }

    /// Commas and semicolons, Latin and Persian, and the tabs of a spreadsheet.
    private static let separators: Set<Character> = [",", ";", "\u{60C}", "\u{61B}", "\t"]

    public init(list: String) throws(ListError) {
        self.init()
        var scopes = Scope.allCases
        let lines = list.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline)
        for (number, line) in zip(1..., lines) {
            // Editors put invisible direction marks around Persian words, and spreadsheets quotes.
            let visible = line.unicodeScalars.prefix { $0 != "#" }.filter {
                !$0.properties.isDefaultIgnorableCodePoint && $0 != "\""
            }
            for part in String(visible).lowercased().split(whereSeparator: Self.separators.contains)
            {
                let text = part.split(whereSeparator: \.isWhitespace).joined(separator: " ")
                if text.hasPrefix("[") {
                    scopes = try Self.scopes(ofHeading: text, line: number)
                } else if !text.isEmpty {
                    add(try Self.entry(text, scopes, line: number))
                }
            }
        }
    }

    private static func scopes(ofHeading text: String, line: Int) throws(ListError) -> [Scope] {
        let scopes = Scope.allCases.filter { text == "[all]" || text == "[\($0.rawValue)]" }
        guard !scopes.isEmpty else {
            throw ListError(line: line, reason: "a heading must be [all], [names] or [chat]")
        }
        return scopes
    }

    private static func entry(
        _ text: String, _ scopes: [Scope], line: Int
    ) throws(ListError) -> Entry {
        let pattern = text.drop { $0 == "!" || $0 == " " }
        guard !pattern.dropFirst().dropLast().contains("*") else {
            throw ListError(line: line, reason: "* may stand only at the start or end of an entry")
        }
        let words = FoldedText(String(pattern)).words
        guard !words.isEmpty else {
            throw ListError(line: line, reason: "an entry needs a letter, a digit or an emoji")
        }
        // Without its symbols, an entry such as "a$$" would refuse the word "a".
        guard !pattern.contains(where: "$@!|+€".contains) else {
            throw ListError(
                line: line,
                reason: "write the word in letters; the filter also finds it with $, @ or ! in it")
        }
        var runs = LetterRun.runs(of: words)
        if pattern.hasPrefix("*") { runs.removeFirst() }
        if pattern.hasSuffix("*") { runs.removeLast() }
        return Entry(runs: runs, isException: text.hasPrefix("!"), scopes: scopes)
    }
}
