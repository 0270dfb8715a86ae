import Admin
import AdminRoutes
import ArgumentParser
import Calls
import Logging
import NodeAdmin

extension CommandGroup {
    static let watching = CommandGroup(
        name: "watching",
        subcommands: [
            StatusCommand.self, TopCommand.self, MembersCommand.self, RoomsCommand.self,
            AuditCommand.self, LogLevelCommand.self, TokenCommand.self,
        ])
}

/// `hokmd token`: lets an operator's browser act on a node that has no token file.
struct TokenCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "token", abstract: "Prints a token that signs you in to the dashboard.",
        discussion: "The token is valid on this node for 12 hours, or until the node restarts.")

    @OptionGroup var options: OperatorOptions

    func run() throws { try options.perform(IssueToken()) }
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
        guard let level = try level.map(Logger.Level.init(text:)) else {
            return try options.show(GetLogLevel()) { report, _ in [report.level] }
        }
        try options.perform(SetLogLevel { $0.level = level })
    }
}
