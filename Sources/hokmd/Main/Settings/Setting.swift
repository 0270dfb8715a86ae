import ClusterConfiguration
import YAML

/// The description of one option: a row of `Settings.table`.
struct Setting: Sendable {
    /// How many values an option has.
    enum Arity: Sendable {
        case one
        /// One value, true or false. The flag without a value means true.
        case boolean
        /// Any number of values: a repeated flag, a text with commas, or a list in the file.
        case list
    }

    /// Whether an option belongs to the cluster or to a machine. For the latter, it also tells whether a server
    /// that the scaler launches gets the scaler's value.
    enum Scope: Equatable, Sendable {
        case cluster(Part)
        case machine
        /// With every provisioner, unless the server has a value of its own.
        case inherited
        /// Only with the provisioner `process`: the value is a file or a place of this machine.
        case inheritedOnThisMachine
        /// The provisioner gives the server a value of its own.
        case assigned
    }

    /// Where a node has the value of an option from.
    enum Place: Equatable, Sendable {
        case file(SourcePosition)
        /// The flag or the variable.
        case argument(String)

        var isInFile: Bool { if case .file = self { true } else { false } }

        var text: String {
            switch self {
            case .file(let mark): "\(mark.file):\(mark.line)"
            case .argument(let name): name
            }
        }
    }

    /// The key in the file, such as `log-level`. The flag is the same with `--` before it.
    let name: String
    /// The property that the option sets. Code refers to an option by it, so that the compiler
    /// checks the spelling.
    let path: any PartialKeyPath<Settings> & Sendable
    let arity: Arity
    /// The form of a value, such as `HOST:PORT`.
    let placeholder: String
    /// The default value as a user would write it; nil if there is none.
    let defaultText: String?
    /// What happens without a value, for options that have no default value.
    let absent: String?
    /// One or more sentences. Code is in backticks.
    let help: String
    /// Whether the configuration file may contain the option.
    let inFile: Bool
    let scope: Scope
    /// Returns the current values as a user would write them.
    let texts: @Sendable (Settings) -> [String]
    /// Parses the values and replaces the current ones. No values unset an option that has no default.
    let apply: @Sendable (inout Settings, [String]) throws(InvalidValue) -> Void

    /// The values in a text: for a list the parts between commas or spaces, otherwise the whole
    /// text.
    func values(in text: String) -> [String] {
        guard arity == .list else { return [text] }
        let values = text.split { $0 == "," || $0.isWhitespace }.map(String.init)
        // An empty text is an error and not an empty list: it usually comes from `--join "$SEEDS"`
        // with an empty variable.
        return values.isEmpty ? [text] : values
    }

    /// The YAML nodes that contain the values. A list may also be written as a single text.
    func nodes(of node: YAMLNode) throws(YAMLError) -> [YAMLNode] {
        if arity == .list, case .scalar = node.content, !node.isNull { return [node] }
        return arity == .list ? try node.sequence() : [node]
    }

    func sets(_ property: PartialKeyPath<Settings>) -> Bool { path == property }

    /// Whether the value is the path of a file, or of a folder.
    var isFile: Bool { placeholder == FilePath.placeholder }
    var isFolder: Bool { placeholder == FolderPath.placeholder }
    var isPath: Bool { isFile || isFolder }

    var isURL: Bool { placeholder == URLSetting.placeholder }

    /// Nil unless the option belongs to the cluster.
    var key: SettingKey? {
        guard case .cluster(let part) = scope else { return nil }
        return SettingKey(part, name)
    }

    /// Whether a scaler passes its value on. Servers of the previous release get the options of rooms only so.
    var isInherited: Bool { scope == .inherited || scope == .cluster(.rooms) }

    var flag: String { "--\(name)" }
    var variable: String { "HOKMD_" + name.uppercased().map { $0 == "-" ? "_" : "\($0)" }.joined() }
}

extension Setting {
    /// An option that always has a value.
    init<Value: SettingValue>(
        _ name: String, _ path: any WritableKeyPath<Settings, Value> & Sendable,
        scope: Scope, _ help: String
    ) {
        self.init(
            name: name, path: path, arity: Value.self == Bool.self ? .boolean : .one,
            placeholder: Value.placeholder, defaultText: Settings()[keyPath: path].text,
            absent: nil, help: help, inFile: true, scope: scope,
            texts: { [$0[keyPath: path].text] }
        ) { settings, values throws(InvalidValue) in
            settings[keyPath: path] = try Value(text: try Setting.single(values))
        }
    }

    /// An option whose value must be in a range.
    init<Value: SettingValue & Comparable>(
        _ name: String, _ path: any WritableKeyPath<Settings, Value> & Sendable,
        in range: ClosedRange<Value>, scope: Scope, _ help: String
    ) {
        let bounds = "From \(range.lowerBound.text) to \(range.upperBound.text)"
        self.init(
            name: name, path: path, arity: .one, placeholder: Value.placeholder,
            defaultText: Settings()[keyPath: path].text, absent: nil,
            help: "\(help) \(bounds).", inFile: true, scope: scope,
            texts: { [$0[keyPath: path].text] }
        ) { settings, values throws(InvalidValue) in
            let text = try Setting.single(values)
            let value = try Value(text: text)
            guard range.contains(value) else {
                throw InvalidValue(
                    "\(text) is not between \(range.lowerBound.text) and \(range.upperBound.text)")
            }
            settings[keyPath: path] = value
        }
    }

    /// An option without a default value; `absent` describes what happens without it.
    init<Value: SettingValue>(
        _ name: String, optional path: any WritableKeyPath<Settings, Value?> & Sendable,
        absent: String,
        inFile: Bool = true, scope: Scope, _ help: String
    ) {
        self.init(
            name: name, path: path, arity: .one, placeholder: Value.placeholder, defaultText: nil,
            absent: absent, help: help, inFile: inFile, scope: scope,
            texts: { $0[keyPath: path].map { [$0.text] } ?? [] }
        ) { settings, values throws(InvalidValue) in
            settings[keyPath: path] =
                values.isEmpty ? nil : try Value(text: try Setting.single(values))
        }
    }

    /// An option with any number of values; `absent` describes what happens without one.
    init<Value: SettingValue>(
        _ name: String, list path: any WritableKeyPath<Settings, [Value]> & Sendable,
        absent: String, scope: Scope,
        _ help: String
    ) {
        self.init(
            name: name, path: path, arity: .list, placeholder: Value.placeholder, defaultText: nil,
            absent: absent, help: help, inFile: true, scope: scope,
            texts: { $0[keyPath: path].map(\.text) }
        ) { settings, values throws(InvalidValue) in
            var list: [Value] = []
            for (index, text) in values.enumerated() {
                do throws(InvalidValue) {
                    list.append(try Value(text: text))
                } catch {
                    throw InvalidValue(error.reason, index: index)
                }
            }
            settings[keyPath: path] = list
        }
    }

    private static func single(_ values: [String]) throws(InvalidValue) -> String {
        guard values.count == 1 else { throw InvalidValue("expected one value, not a list") }
        return values[0]
    }
}
