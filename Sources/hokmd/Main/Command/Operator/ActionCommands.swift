import Admin
import ArgumentParser
import Logging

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
        try options.perform(.drain, [("node", NameList(node).field ?? node.first)])
    }
}

/// `hokmd forget`: removes a failed member that will not return.
struct ForgetCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "forget", abstract: "Removes a failed member that will not come back.")

    @Argument(help: "The names of one or more members.")
    var node: [String]
    @OptionGroup var options: OperatorOptions

    func run() throws { try options.perform(.forget, [("node", NameList(node).field)]) }
}

/// `hokmd announce`: shows a line of text to every player in a room.
struct AnnounceCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "announce", abstract: "Shows a line to every player at a table.")

    @Argument(help: "The text to show.")
    var text: String
    @OptionGroup var options: OperatorOptions

    func validate() throws {
        guard !text.isEmpty else { throw ValidationError("an announcement needs a text") }
    }

    func run() throws { try options.perform(.announce, [("text", text)]) }
}

/// `hokmd token`: lets an operator's browser act on a node that has no token file.
struct TokenCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "token", abstract: "Prints a token that signs you in to the dashboard.",
        discussion: "The token is valid on this node for 12 hours, or until the node restarts.")

    @OptionGroup var options: OperatorOptions

    func run() throws { try options.perform(.token) }
}

/// `hokmd log-level`: shows or changes the log level of a running node.
struct LogLevelCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "log-level",
        abstract: "Shows a node's log level, or changes it until its next reload.")

    @Argument(help: "\(Logger.Level.placeholder)")
    var level: String?
    @OptionGroup var options: OperatorOptions

    func validate() throws {
        guard let level, (try? Logger.Level(text: level)) == nil else { return }
        throw ValidationError("'\(level)' is not one of \(Logger.Level.placeholder)")
    }

    func run() throws {
        guard level == nil else {
            return try options.perform(.logLevel, [("level", level?.lowercased())])
        }
        try options.show(.logLevel) { (report: LogLevelReport, _) in [report.level] }
    }
}

/// `hokmd recover`: continues a cluster that has lost the majority of its voters for good.
struct RecoverCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "recover",
        abstract: "Continues a cluster that has lost most of its voters for good.",
        discussion: """
            Without --lost it changes nothing and names the missing voters. First make sure that \
            they are switched off: behind a cut network they continue the same rooms, and all \
            that was played there is discarded when the network returns.
            """)

    @Option(
        parsing: .upToNextOption,
        help: ArgumentHelp(
            "Every missing voter, separated by commas or spaces.", valueName: "names"))
    var lost: [String] = []
    @Flag(
        help:
            "Instead, go on with a PostgreSQL database that lacks commits or is another cluster's.")
    var database = false
    @OptionGroup var options: OperatorOptions

    func run() throws {
        try options.perform(
            .recover, [("lost", NameList(lost).field)], flags: database ? ["database"] : [])
    }
}
