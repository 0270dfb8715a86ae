internal import YAML

/// Where the program of each version is, as a path such as `/opt/hokmd/{version}/hokmd`. So a new
/// version needs no change of the policy.
package struct ProgramPaths: Equatable, Sendable {
    private let prefix: String
    private let suffix: String

    private static let placeholder = "{version}"

    init(_ node: YAMLNode) throws(YAMLError) {
        let text = try node.string()
        prefix = String(text.prefix { $0 != "{" })
        suffix = String(text.dropFirst(prefix.count + Self.placeholder.count))
        guard text == prefix + Self.placeholder + suffix, text.hasPrefix("/"), !suffix.contains("{")
        else { throw node.expected("an absolute path with one \(Self.placeholder)") }
    }

    /// Nil for a name that would lead to another folder.
    func path(of version: String) -> String? {
        guard !version.isEmpty, !version.hasPrefix("."), !version.contains("/") else { return nil }
        return prefix + version + suffix
    }

    /// Nil if the program is none of these.
    func version(of program: String) -> String? {
        let version = String(program.dropFirst(prefix.count).dropLast(suffix.count))
        return path(of: version) == program ? version : nil
    }
}
