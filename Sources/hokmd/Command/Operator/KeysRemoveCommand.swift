import ArgumentParser
import Glibc
import JSON

extension KeysCommand {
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
            guard now else { return try options.perform("/v1/keys/remove", [("id", id)]) }
            if !yes { try confirm() }
            try options.perform("/v1/keys/remove", [("id", id)], flags: ["now"])
        }

        /// States the effect on players, and stops unless the operator agrees.
        private func confirm() throws {
            let players = try options.client().get("/v1/status").value["players"]?.int ?? 0
            let effect = """
                Removing key \(id) at once ends every seat token that was made with it.
                Players at tables now: \(players). Those who sat down, or last reconnected, before the \
                cluster went over to its present key play on as long as their connection lasts. After \
                that they can't return to their seats, and bots play their turns.

                """
            prompt(effect)
            guard isatty(STDIN_FILENO) == 1 else {
                throw Failure(.failed, "nothing was done: confirm with --yes")
            }
            prompt("Remove it now? [y/N] ")
            guard ["y", "yes"].contains(readLine()?.lowercased() ?? "") else {
                throw Failure(.failed, "nothing was done")
            }
        }

        private func prompt(_ text: String) {
            let bytes = Array(text.utf8)
            write(STDERR_FILENO, bytes, bytes.count)
        }
    }
}
