import ArgumentParser

/// The program `hokmd`. Without a command it runs a node.
@main
struct Hokmd: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "hokmd",
        abstract: "Hosts the card game Hokm.",
        usage: """
            hokmd [--mode all] [flags]
            hokmd <command>
            """,
        discussion: """
            Every option can also be set in the file that --config names, or in a variable HOKMD_…. \
            Flags override variables, and variables override the file.

            \(Settings.help)
            """,
        version: version,
        subcommands: [
            RunCommand.self, StatusCommand.self, TopCommand.self, MembersCommand.self,
            RoomsCommand.self, CostCommand.self, DrainCommand.self, ForgetCommand.self,
            RecoverCommand.self, InviteCommand.self, JoinCommand.self, LeaveCommand.self,
            BackupCommand.self, RestoreCommand.self, StoreMoveCommand.self, HTTPSCommand.self,
            AnnounceCommand.self,
            KeysCommand.self, LogLevelCommand.self, AuditCommand.self, CheckCommand.self,
            KeygenCommand.self, VerifyCommand.self, PolicyCommand.self, LoadCommand.self,
            RolloutCommand.self,
            UpgradeCommand.self, DowngradeCommand.self, WebhooksCommand.self, UsersCommand.self,
        ],
        defaultSubcommand: RunCommand.self)

    static let version = "0.5.0"

    static func main() async {
        FirstProcess.acceptSignals()
        do {
            var command = try parseAsRoot(CommandOrder.ordered(ProcessArguments.all))
            if var command = command as? any AsyncParsableCommand {
                try await command.run()
            } else {
                try command.run()
            }
        } catch {
            Failure.exit(with: error)
        }
        ProcessExit.now(code: 0)
    }
}
