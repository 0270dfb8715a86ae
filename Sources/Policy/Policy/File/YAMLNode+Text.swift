internal import JSON
internal import YAML

extension ScalingPolicy {
    /// The values of a `sharedText` by their paths, such as `limits.max`. A list is one value.
    package static func settings(in text: String) -> [String: String] {
        let root = try? YAMLNode.parse(text, file: "")
        return Dictionary(root?.settings(at: []) ?? []) { first, _ in first }
    }
}

extension YAMLNode {
    fileprivate func settings(at path: [String]) -> [(String, String)] {
        guard case .mapping(let entries) = content else {
            return [(path.joined(separator: "."), lines.joined(separator: "\n"))]
        }
        return entries.flatMap { $0.value.settings(at: path + [$0.key]) }
    }

    /// The tree as YAML in block style. Files that differ only in comments and layout give the same text.
    var canonicalText: String { lines.map { $0 + "\n" }.joined() }

    private var lines: [String] {
        switch content {
        case .scalar(let text, .plain) where !text.contains(where: \.isNewline): [text]
        case .scalar(let text, _): [JSONValue.string(text).description]
        case .sequence([]): ["[]"]
        case .mapping([]): ["{}"]
        case .sequence(let items): items.flatMap { $0.lines(after: "-") }
        case .mapping(let entries):
            entries.flatMap { entry in
                let isWord = !entry.key.isEmpty && entry.key.allSatisfy(\.isLetter)
                let key = isWord ? entry.key : JSONValue.string(entry.key).description
                return entry.value.lines(after: "\(key):")
            }
        }
    }

    func lines(after start: String) -> [String] {
        if case .scalar = content { return lines.map { "\(start) \($0)" } }
        return [start] + lines.map { "  \($0)" }
    }
}
