import ArgumentParser

/// Moves the words of a command before its options: `hokmd --admin X keys list` and `hokmd keys
/// --admin X list` become `hokmd keys list --admin X`. The argument parser accepts a command's
/// options only after its name.
struct CommandOrder {
    /// The command words found so far, such as `keys`.
    private var words: [String] = []
    private var command: any ParsableCommand.Type = Hokmd.self

    static func ordered(_ arguments: [String]) -> [String] {
        CommandOrder().ordered(arguments)
    }

    private func ordered(_ arguments: [String]) -> [String] {
        guard let first = arguments.first else { return words }
        if let below = below(first) { return below.ordered(Array(arguments.dropFirst())) }
        guard first.hasPrefix("-"), !command.configuration.subcommands.isEmpty,
            !isComplete(arguments)
        else { return words + arguments }
        // The value of an option may look like a command, so the first order that can be parsed is
        // used.
        var orders: [[String]] = []
        for (index, word) in arguments.enumerated().dropFirst() {
            guard let below = below(word), !Self.takesValue(arguments[index - 1]) else { continue }
            var others = arguments
            others.remove(at: index)
            orders.append(below.ordered(others))
        }
        return orders.first(where: Self.isValid) ?? orders.first ?? words + arguments
    }

    /// The state after the next command word; nil if `word` is not a subcommand of the current
    /// command.
    private func below(_ word: String) -> CommandOrder? {
        let commands = command.configuration.subcommands
        guard let next = commands.first(where: { $0.configuration.commandName == word }) else {
            return nil
        }
        return CommandOrder(words: words + [word], command: next)
    }

    /// Whether the arguments are valid without another command word. Without any command they are a
    /// node's flags, which `FlagParser` reads instead of the argument parser.
    private func isComplete(_ arguments: [String]) -> Bool {
        guard words.isEmpty else { return Self.isValid(words + arguments) }
        return (try? FlagParser(arguments, table: Settings.table + Settings.testTable)) != nil
    }

    private static func isValid(_ arguments: [String]) -> Bool {
        do {
            _ = try Hokmd.parseAsRoot(arguments)
            return true
        } catch { return Hokmd.exitCode(for: error).isSuccess }
    }

    private static func takesValue(_ flag: String) -> Bool {
        Settings.table.contains { $0.flag == flag && $0.arity != .boolean }
    }
}
