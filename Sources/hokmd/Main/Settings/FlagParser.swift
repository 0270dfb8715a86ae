import YAML

/// Parses a command line into options and their values, by the table of options.
struct FlagParser {
    /// The options that were given, in order, with their values.
    private(set) var given: [(setting: Setting, values: [String])] = []

    init(_ arguments: [String], table: [Setting] = Settings.table) throws(SettingsError) {
        var rest = arguments[...]
        while let argument = rest.popFirst() {
            guard argument.hasPrefix("--") else {
                throw .flag(Self.notAFlag(argument, in: table))
            }
            let parts = argument.split(
                separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
            let flag = String(parts[0])
            guard let setting = table.first(where: { $0.flag == flag }) else {
                throw .flag(Self.unknown(flag, in: table))
            }
            if parts.count == 2 {
                try add(setting, values: String(parts[1]))
            } else if setting.arity == .boolean {
                try add(setting, values: true.text)
            } else {
                guard let value = rest.first, !value.hasPrefix("--") else {
                    throw .flag("\(flag) needs a value: \(flag) \(setting.placeholder)")
                }
                rest.removeFirst()
                try add(setting, values: value)
            }
        }
    }

    private mutating func add(_ setting: Setting, values text: String) throws(SettingsError) {
        let values = setting.values(in: text)
        guard let index = given.firstIndex(where: { $0.setting.name == setting.name }) else {
            given.append((setting, values))
            return
        }
        guard setting.arity == .list else { throw .flag("\(setting.flag) is given twice") }
        given[index].values += values
    }

    /// The error for an argument that is not a flag. Word processors and web pages replace the two
    /// hyphens of a flag with a dash, so the text points that out.
    private static func notAFlag(_ argument: String, in table: [Setting]) -> String {
        let name = argument.drop { $0 == "-" || $0 == "–" || $0 == "—" }
        let flag = "--" + name.prefix { $0 != "=" }
        let hint =
            name != argument[...] && table.contains { $0.flag == flag }
            ? "; write it with two hyphens: \(flag)" : ""
        return "\(quoted(argument)) is neither a command nor a flag\(hint)"
    }

    private static func unknown(_ flag: String, in table: [Setting]) -> String {
        let hint = nearest(to: flag, in: table.map(\.flag)).map { "did you mean \($0)?" }
        return "unknown flag \(quoted(flag)); \(hint ?? "hokmd --help lists them")"
    }
}
