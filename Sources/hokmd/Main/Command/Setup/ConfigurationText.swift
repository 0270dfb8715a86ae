/// The text of a configuration file, in which options can be set without losing comments or order.
struct ConfigurationText {
    private var lines: [String]
    private let lineEnd: String

    init(_ text: String) {
        lineEnd = text.contains("\r\n" as Character) ? "\r\n" : "\n"
        lines = text.split(omittingEmptySubsequences: false) { $0 == "\n" || $0 == "\r\n" }
            .map(String.init)
        if lines.last == "" { lines.removeLast() }
    }

    var text: String { lines.map { $0 + lineEnd }.joined() }

    /// Replaces the option's value, or the comment that stands for it, or else adds a line. Nil removes
    /// the option.
    mutating func set(_ name: String, to value: String?) {
        let line = value.map { ["\(name): \($0)"] } ?? []
        if let first = lines.firstIndex(where: { $0.hasPrefix("\(name):") }) {
            // The value may continue on indented lines, or as the items of a list.
            let below = lines[(first + 1)...].prefix { $0.first.map(" -#]".contains) ?? true }
            let comments = below.filter { [nil, "#"].contains($0.first { $0 != " " }) }
            lines.replaceSubrange(first..<below.endIndex, with: line + comments)
        } else if let comment = lines.firstIndex(where: { Self.isPlaceholder($0, of: name) }) {
            lines.replaceSubrange(comment...comment, with: line)
        } else {
            lines += line
        }
    }

    /// As in `# key-file: FILE`. A value that an operator has commented out is kept.
    private static func isPlaceholder(_ line: String, of name: String) -> Bool {
        let start = "# \(name): "
        return line.hasPrefix(start)
            && line.dropFirst(start.count).allSatisfy { $0.isUppercase || "[:]".contains($0) }
    }

    /// The text as a YAML scalar, in quotes if it needs them.
    static func scalar(_ text: String) -> String {
        let isPlain = text.allSatisfy { $0.isLetter || $0.isNumber || "/._-:".contains($0) }
        if isPlain, !["", "-", "null"].contains(text.lowercased()), text.last != ":" {
            return text
        }
        return "'" + text.flatMap { $0 == "'" ? "''" : "\($0)" } + "'"
    }
}
