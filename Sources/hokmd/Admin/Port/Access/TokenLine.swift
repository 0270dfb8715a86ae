internal import AdminRoutes
internal import Text

/// One line of a token file: `TOKEN`, `NAME:TOKEN` or `NAME:ROLE:TOKEN`.
package struct TokenLine: Equatable, Sendable {
    /// What is wrong with a line. The reason never quotes the line, which is secret.
    struct Mistake: Error {
        let reason: String
    }

    package private(set) var owner = Operator()
    let secret: String
    /// What a command sends as its bearer token.
    package private(set) var bearer: String

    /// Parses a line. Returns nil if it is empty or a comment.
    init?(_ line: Substring) throws(Mistake) {
        let words = line.split { $0 == " " || $0 == "\t" }
        guard let first = words.first, !first.hasPrefix("#") else { return nil }
        // After a colon, `#` begins a token and not a comment.
        let comment = words.indices.dropFirst().first {
            words[$0].hasPrefix("#") && !words[$0 - 1].hasSuffix(":")
        }
        let text = words[..<(comment ?? words.endIndex)].joined(separator: " ")
        if let invisible = text.unicodeScalars.compactMap(InvisibleCharacter.init).first {
            throw Mistake(reason: "the line contains \(invisible)")
        }
        let parts = Self.parts(of: text)
        secret = parts.last ?? ""
        bearer = secret
        if parts.count > 1 { owner.name = try Self.name(parts[0]) }
        if parts.count > 2 {
            guard let role = Self.role(in: parts) else {
                throw Mistake(reason: "the role in NAME:ROLE:TOKEN must be site, look or operate")
            }
            owner.role = role
        }
        guard Self.isToken(secret) else {
            throw Mistake(reason: "a token must have 16 to 512 ASCII characters without spaces")
        }
    }

    /// Parses the only line of a file as release 0.1.0 did, where a token may contain `:` and `#`.
    /// Returns nil if it is no such token, or if it names a role.
    init?(only line: Substring) {
        let whole = String(line)
        guard Self.isToken(whole), Self.role(in: Self.parts(of: whole)) == nil else { return nil }
        let named = try? TokenLine(line)
        owner = named?.owner ?? Operator()
        secret = named?.secret ?? whole
        bearer = whole
    }

    private static func parts(of text: String) -> [String] {
        text.split(separator: ":", maxSplits: 2, omittingEmptySubsequences: false)
            .map { $0.split(separator: " ").joined(separator: " ") }
    }

    private static func role(in parts: [String]) -> Operator.Role? {
        parts.count == 3 ? Operator.Role(rawValue: parts[1].lowercased()) : nil
    }

    private static func isToken(_ text: String) -> Bool {
        AdminLimits.tokenBytes.contains(text.utf8.count)
            && text.utf8.allSatisfy { (0x21...0x7E).contains($0) }
    }

    private static func name(_ text: String) throws(Mistake) -> String {
        guard (1...AdminLimits.nameBytesMax).contains(text.utf8.count),
            text.allSatisfy({ $0.isLetter || $0.isNumber || "._-@".contains($0) })
        else {
            throw Mistake(
                reason:
                    "a name must have 1 to \(AdminLimits.nameBytesMax) bytes of letters, digits, "
                    + "'.', '_', '-' and '@'")
        }
        return text
    }
}
