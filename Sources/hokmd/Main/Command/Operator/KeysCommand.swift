import ArgumentParser
import Glibc
import NodeAdmin

/// `hokmd keys`: lists and changes the cluster's keys, on all members at once.
struct KeysCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "keys", abstract: "Changes the cluster keys without a restart.",
        discussion: """
            `keys rotate` changes the key in one command. To change to a key of your own, `keys add` \
            it, then `keys use` its id, and then `keys remove` the old key. Each step is sent to \
            every member, and reports the members that did not apply it.
            """,
        subcommands: [List.self, KeyRotationCommand.self, Add.self, Use.self, Remove.self],
        defaultSubcommand: List.self)

    struct List: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "list", abstract: "Lists the keys by their ids.")
        @OptionGroup var options: OperatorOptions

        func run() throws { try options.show(ListKeys(), KeysCommand.lines) }
    }

    struct Add: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "add", abstract: "Makes every member accept an additional key.")
        @Argument(help: "A file from `hokmd keygen`; its first key is added.")
        var file: String
        @OptionGroup var options: OperatorOptions

        func run() throws {
            let bytes = try failing(as: .badUsage) { try TextFile.readText(file) }
            guard let key = KeysCommand.firstKey(in: bytes) else {
                throw Failure(.badUsage, "\(file): the file contains no key")
            }
            try options.perform(AddKey { $0.key = key })
        }
    }

    struct Use: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "use", abstract: "Encrypts with an accepted key from now on.")
        @Argument(help: "The key's id, as `keys list` shows it.")
        var id: String
        @OptionGroup var options: OperatorOptions

        func run() throws { try options.perform(UseKey { $0.id = id }) }
    }

    struct Remove: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "remove", abstract: "Stops accepting a key.",
            discussion: """
                Players who sat down while the key was in use can still come back to their seats: the \
                nodes still accept seat tokens made with it until the last one has expired, a day later.

                With a leaked key, an attacker can forge a token for any seat. `--now` revokes them too, \
                and removes a key that is still in use elsewhere.
                """)

        @Argument(help: "The key's id, as `keys list` shows it.")
        var id: String
        @Flag(
            help: "For a leaked key: also revoke its seat tokens. Asks for confirmation.")
        var now = false
        @Flag(help: "Do not ask for confirmation.")
        var yes = false
        @OptionGroup var options: OperatorOptions

        func run() throws {
            if now, !yes { try confirm() }
            var call = RemoveKey()
            call.id = id
            call.isLeaked = now
            try options.perform(call)
        }

        /// States the effect on players, and stops unless the operator agrees.
        private func confirm() throws {
            let players = try options.client().ask(GetStatus()).players
            let effect = """
                Removing key \(id) at once ends every seat token that was made with it.
                Players at tables now: \(players). Those who sat down, or last reconnected, before the \
                cluster went over to its present key play on as long as their connection lasts. After \
                that they can't return to their seats, and bots play their turns.

                """
            writeToStandardError(effect)
            guard isatty(STDIN_FILENO) == 1 else {
                throw Failure(.failed, "nothing was done: confirm with --yes")
            }
            writeToStandardError("Remove it now? [y/N] ")
            guard ["y", "yes"].contains(readLine()?.lowercased() ?? "") else {
                throw Failure(.failed, "nothing was done")
            }
        }
    }

    static func lines(_ report: KeysReport, _ style: TerminalStyle) -> [String] {
        guard !report.keys.isEmpty else { return ["no keys"] }
        var table = TextTable(["KEY", "USE"])
        for key in report.keys {
            table.rows.append([
                .init(key.id), key.primary ? .init("active", .good) : .init("accepted"),
            ])
        }
        for key in report.retired ?? [] {
            table.rows.append([
                .init(key.id), .init("removed; its seat tokens are valid until \(key.expires)"),
            ])
        }
        return table.lines(style)
    }

    /// The first line that is neither empty nor a comment.
    static func firstKey(in file: [UInt8]) -> String? {
        String(decoding: file, as: UTF8.self).split(whereSeparator: \.isNewline)
            .map { $0.filter { !$0.isWhitespace } }.first { !$0.isEmpty && !$0.hasPrefix("#") }
    }
}
