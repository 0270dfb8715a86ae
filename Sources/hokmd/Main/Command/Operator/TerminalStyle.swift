import Glibc

/// The meaning of a piece of text, which determines its colour on a terminal.
enum TextStyle {
    case plain, heading, good, warning, bad, faint

    fileprivate var code: String? {
        switch self {
        case .plain: nil
        case .heading: "1"
        case .good: "32"
        case .warning: "33"
        case .bad: "31"
        case .faint: "2"
        }
    }
}

/// Formats text for people: uses colours on terminals, and always replaces control characters,
/// which a name could contain.
struct TerminalStyle {
    var hasColour: Bool

    /// The style for standard output: colours only on a terminal, and not if `NO_COLOR` is set
    /// (no-color.org).
    static var standardOutput: TerminalStyle {
        let isDumb = [nil, "dumb"].contains(EnvironmentVariables.value("TERM"))
        let isUnwanted = EnvironmentVariables.value("NO_COLOR") != nil
        return TerminalStyle(hasColour: isatty(STDOUT_FILENO) == 1 && !isDumb && !isUnwanted)
    }

    func text(_ text: String, _ style: TextStyle) -> String {
        let clean = Self.clean(text)
        guard hasColour, let code = style.code else { return clean }
        return "\u{1B}[\(code)m\(clean)\u{1B}[0m"
    }

    static func clean(_ text: String) -> String {
        // Unicode's tables are slow, and most texts are printable ASCII.
        if text.utf8.allSatisfy({ (0x20..<0x7F).contains($0) }) { return text }
        var clean = ""
        for scalar in text.unicodeScalars {
            switch scalar.properties.generalCategory {
            case .control, .format, .lineSeparator, .paragraphSeparator:
                clean.unicodeScalars.append("\u{FFFD}")
            default: clean.unicodeScalars.append(scalar)
            }
        }
        return clean
    }
}

func writeToStandardError(_ text: String) { _ = write(STDERR_FILENO, text, text.utf8.count) }
