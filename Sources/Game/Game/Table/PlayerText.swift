/// The rules for texts from players: names, emotes and chat. They are checked once, when a message
/// is parsed.
///
/// A character is a Unicode scalar here, so that combining marks cannot make a text longer than its
/// limit.
public enum PlayerText {
    /// Characters of a name, after trimming.
    public static let nameLengthRange = 1...24
    /// Characters of a chat line, after trimming.
    public static let chatLengthRange = 1...200
    /// 24 Unicode scalars of at most four bytes.
    public static let nameBytesMax = 96

    /// - Returns: the trimmed name, or `nil` if its length is not in `nameLengthRange`, it has a
    ///   forbidden character, or readers would see nothing.
    public static func checkedName(_ text: String) -> String? {
        checked(text, nameLengthRange)
    }

    /// - Returns: the trimmed line of chat, or `nil` if its length is not in `chatLengthRange`, it has
    ///   a forbidden character, or readers would see nothing.
    public static func checkedChat(_ text: String) -> String? {
        checked(text, chatLengthRange)
    }

    private static func checked(_ text: String, _ range: ClosedRange<Int>) -> String? {
        let scalars = text.unicodeScalars
        guard let first = scalars.firstIndex(where: { !$0.properties.isWhitespace }),
            let last = scalars.lastIndex(where: { !$0.properties.isWhitespace })
        else { return nil }
        let trimmed = scalars[first...last]
        guard range.contains(trimmed.count), !trimmed.contains(where: isForbidden),
            trimmed.contains(where: isVisible)
        else { return nil }
        return String(trimmed)
    }

    /// Whether readers see anything of a text.
    public static func isVisible(_ text: String) -> Bool {
        text.unicodeScalars.contains(where: isVisible)
    }

    private static func isVisible(_ scalar: Unicode.Scalar) -> Bool {
        switch scalar.properties.generalCategory {
        case .control, .format, .spaceSeparator, .lineSeparator, .paragraphSeparator: false
        // Accents and selectors change the letter before them, and show nothing without one.
        case .nonspacingMark, .enclosingMark: false
        // The Braille pattern without dots is a symbol, and the fillers of Hangul are letters.
        default: !scalar.properties.isDefaultIgnorableCodePoint && scalar.value != 0x2800
        }
    }

    /// Control characters, and the invisible ones that reverse the direction of the text around
    /// them. Persian spelling needs the zero-width non-joiner, so that is allowed.
    private static func isForbidden(_ scalar: Unicode.Scalar) -> Bool {
        switch scalar.properties.generalCategory {
        case .control, .lineSeparator, .paragraphSeparator: true
        default:
            (0x202A...0x202E).contains(scalar.value) || (0x2066...0x2069).contains(scalar.value)
        }
    }
}
