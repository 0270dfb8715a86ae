internal import JSON
internal import YAML

/// One value of a policy file, such as `limits.max`. A list is one value.
package struct PolicySetting: Equatable, Sendable {
    /// The keys that lead to the value as YAML writes them, between tabs.
    package let path: String
    /// The YAML that follows the last key's colon.
    package let text: String
    /// Its line in the file.
    package let line: Int

    private static let separator: Character = "\t"

    package init(path: String, text: String, line: Int = 0) {
        self.path = path
        self.text = text
        self.line = line
    }

    fileprivate init(keys: [String], text: String, line: Int) {
        self.init(path: keys.joined(separator: String(Self.separator)), text: text, line: line)
    }

    private var keys: [Substring] { path.split(separator: Self.separator) }

    /// The path for people, as in `limits.max`.
    package var name: String { keys.map { $0.filter { $0 != "\"" } }.joined(separator: ".") }

    /// Whether the value belongs to the section `provisioner` or `dns`.
    package var isOfProvisioner: Bool { ProvisionerChoice.keys.contains(String(keys.first ?? "")) }

    /// The policy file that has these values. Sections keep the order in which they first appear.
    package static func file(of settings: [PolicySetting]) -> String {
        lines(of: settings.map { ($0.keys[...], $0.text) }).map { $0 + "\n" }.joined()
    }

    /// A key that is both a value and a section appears twice, which the parser refuses.
    private static func lines(of settings: [(keys: ArraySlice<Substring>, text: String)])
        -> [String]
    {
        var lines: [String] = []
        var sections: Set<Substring> = []
        for setting in settings {
            guard let key = setting.keys.first else { continue }
            if setting.keys.count == 1 {
                lines += "\(key):\(setting.text)".split(separator: "\n").map(String.init)
            } else if sections.insert(key).inserted {
                let inside = settings.filter { $0.keys.count > 1 && $0.keys.first == key }
                let below = Self.lines(of: inside.map { ($0.keys.dropFirst(), $0.text) })
                lines += ["\(key):"] + below.map { "  \($0)" }
            }
        }
        return lines
    }
}

extension YAMLNode {
    func settings(at keys: [String] = []) -> [PolicySetting] {
        guard case .mapping(let entries) = content, !entries.isEmpty else {
            let text = lines(after: "").joined(separator: "\n")
            return [PolicySetting(keys: keys, text: text, line: mark.line)]
        }
        return entries.flatMap { $0.value.settings(at: keys + [$0.keyText]) }
    }

    /// The tree as YAML in block style. Files that differ only in comments and layout give the same lines.
    private var lines: [String] {
        switch content {
        case .scalar(let text, .plain) where !text.contains(where: \.isNewline): [text]
        case .scalar(let text, _): [JSONValue.string(text).description]
        case .sequence([]): ["[]"]
        case .mapping([]): ["{}"]
        case .sequence(let items): items.flatMap { $0.lines(after: "-") }
        case .mapping(let entries):
            entries.flatMap { $0.value.lines(after: "\($0.keyText):") }
        }
    }

    private func lines(after start: String) -> [String] {
        if case .scalar = content { return lines.map { "\(start) \($0)" } }
        return [start] + lines.map { "  \($0)" }
    }
}

extension YAMLNode.Entry {
    fileprivate var keyText: String {
        !key.isEmpty && key.allSatisfy(\.isLetter) ? key : JSONValue.string(key).description
    }
}
