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

    private static func notAFlag(_ argument: String, in table: [Setting]) -> String {
        let problem = "\(quoted(argument)) is neither a command nor a flag"
        if (try? Mode(text: argument)) != nil {
            return "\(problem); to run a node in this mode, use: hokmd --mode \(argument)"
        }
        // Word processors and web pages replace the two hyphens of a flag with a dash.
        let flag = "--" + argument.drop { "-–—".contains($0) }.prefix { $0 != "=" }
        if flag == "--version" || table.contains(where: { $0.flag == flag }) {
            return "\(problem); write it with two hyphens: \(flag)"
        }
        let hint = nearest(to: argument, in: Hokmd.commandNames).map { "did you mean hokmd \($0)?" }
        return "\(problem); \(hint ?? "see hokmd --help")"
    }

    private static func unknown(_ flag: String, in table: [Setting]) -> String {
        let hint = nearest(to: flag, in: table.map(\.flag)).map { "did you mean \($0)?" }
        return "unknown flag \(quoted(flag)); \(hint ?? "hokmd help options lists them")"
    }
}
