import ArgumentParser
import Calls
import NodeAdmin

extension CommandGroup {
    static let players = CommandGroup(
        name: "players",
        subcommands: [AnnounceCommand.self, UsersCommand.self, WebhooksCommand.self])
}

/// `hokmd announce`: shows a line of text to every player in a room.
struct AnnounceCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "announce", abstract: "Shows a message to all players at all tables.")

    @Argument(help: "The text to show.")
    var text: String
    @OptionGroup var options: OperatorOptions

    func validate() throws {
        guard !text.isEmpty else { throw ValidationError("an announcement needs a text") }
    }

    func run() throws { try options.perform(Announce { $0.text = text }) }
}
