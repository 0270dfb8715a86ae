import ArgumentParser
import Calls
import NodeAdmin

extension CommandGroup {
    static let machines = CommandGroup(
        name: "machines",
        subcommands: [
            InviteCommand.self, JoinCommand.self, LeaveCommand.self, DrainCommand.self,
            ForgetCommand.self, RecoverCommand.self,
        ])
}

/// `hokmd drain`: moves all rooms and players away from a node.
struct DrainCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "drain",
        abstract: "Moves a node's rooms and players to other nodes, so that it can be stopped.",
        discussion: "Returns once the drain has begun; `hokmd status` shows its progress.")

    @Argument(help: "The nodes to drain; by default the one at --admin.")
    var node: [String] = []
    @OptionGroup var options: OperatorOptions

    func run() throws {
        // An empty argument, as from an unset variable, must not select the default.
        try options.perform(Drain { $0.names = NameList(node).field ?? node.first })
    }
}

/// `hokmd forget`: removes a failed member that will not return.
struct ForgetCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "forget", abstract: "Removes a failed member that will not come back.")

    @Argument(help: "The names of one or more members.")
    var node: [String]
    @OptionGroup var options: OperatorOptions

    func run() throws { try options.perform(Forget { $0.names = NameList(node).field ?? "" }) }
}

/// `hokmd recover`: continues a cluster that has lost the majority of its voters for good.
struct RecoverCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "recover",
        abstract: "Recovers a cluster that has permanently lost its quorum.",
        discussion: """
            Without --lost it changes nothing and names the missing voters. First make sure that \
            they are switched off. If only the network is partitioned, they continue the same \
            rooms, and the moves played there are discarded when the partition ends.
            """)

    @Option(
        parsing: .upToNextOption,
        help: ArgumentHelp(
            "Every missing voter, separated by commas or spaces.", valueName: "names"))
    var lost: [String] = []
    @Flag(
        help:
            "Instead, accept a PostgreSQL database that lacks commits or belongs to another cluster."
    )
    var database = false
    @OptionGroup var options: OperatorOptions

    func run() throws {
        var call = Recover()
        call.lost = NameList(lost).field
        call.isForDatabase = database
        try options.perform(call)
    }
}
