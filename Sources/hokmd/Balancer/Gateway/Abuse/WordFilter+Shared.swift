internal import Game
internal import JSON

extension WordFilter {
    /// Checks the text of a `share`. The page sends JSON with the names of past players, and escapes could hide them.
    func refuses(shared text: String) -> Bool {
        guard count > 0 else { return false }
        guard let json = try? JSONValue.parse(Array(text.utf8)) else {
            // A browser may read what this parser can't.
            return text.contains("\\") || refuses(text, in: .names)
        }
        return refusesString(in: json)
    }

    private func refusesString(in value: JSONValue) -> Bool {
        if let parts = value.array ?? value.members?.map(\.value) {
            return parts.contains(where: refusesString)
        }
        guard let text = value.string else { return false }
        // Hashes spell words by chance. They are too long for a name, so no page shows them.
        let isHash =
            text.utf8.count > PlayerText.nameLengthRange.upperBound && text.allSatisfy(\.isHexDigit)
        return !isHash && refuses(text, in: .names)
    }
}
