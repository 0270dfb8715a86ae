import ArgumentParser
import NodeAdmin

/// `hokmd users`: removes, mutes and erases the users of a site.
struct UsersCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "users", abstract: "Removes, mutes or erases a user of your site.",
        subcommands: [Remove.self, Mute.self, Erase.self])

    struct Remove: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "remove",
            abstract: "Removes a user from all tables, and refuses the user's earlier tokens.")
        @Argument(help: "The ID of the user.")
        var user: String
        @OptionGroup var options: OperatorOptions

        func run() throws { try options.perform(RemoveUser { $0.user = user }) }
    }

    struct Mute: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "mute",
            abstract: "Silences a user at all tables, and with the user's earlier tokens.")
        @Argument(help: "The ID of the user.")
        var user: String
        @OptionGroup var options: OperatorOptions

        func run() throws { try options.perform(MuteUser { $0.user = user }) }
    }

    struct Erase: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "erase", abstract: "Deletes a user's ID, name and chat from the store.")
        @Argument(help: "The ID of the user.")
        var user: String
        @OptionGroup var options: OperatorOptions

        func run() throws { try options.perform(EraseUser { $0.user = user }) }
    }
}
