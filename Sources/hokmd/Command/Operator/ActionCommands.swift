import ArgumentParser
import JSON

extension OperatorOptions {
    /// Sends an action to the admin port, and prints what was done.
    ///
    /// - Parameter flags: fields of the request that are true.
    func perform(_ path: String, _ fields: [(String, String?)], flags: [String] = []) throws {
        let body = JSONValue.object(
            (fields + [("by", operatorName)]).map { key, value in
                JSONValue.Member(key, value.map { .string($0) } ?? .null)
            } + flags.map { JSONValue.Member($0, .bool(true)) })
        let report = try client(isAction: true).post(path, body)
        guard !json else { return print(report.text) }
        print(TerminalStyle.clean(report.value["done"]?.string ?? "done"))
    }
}

/// `hokmd drain`: moves all rooms and players away from a node.
struct DrainCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "drain",
        abstract: "Moves a node's rooms and players away, so that it can be stopped.",
        discussion: "Returns once the drain has begun; `hokmd status` shows its progress.")

    @Argument(help: "The nodes to drain; by default the one at --admin.")
    var node: [String] = []
    @OptionGroup var options: OperatorOptions

    func run() throws {
        // An empty argument, as from an unset variable, must not select the default.
        try options.perform("/v1/drain", [("node", NameList(node).field ?? node.first)])
    }
}

/// `hokmd forget`: removes a failed member that will not return.
struct ForgetCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "forget", abstract: "Removes a failed member that will not come back.")

    @Argument(help: "The names of one or more members.")
    var node: [String]
    @OptionGroup var options: OperatorOptions

    func run() throws { try options.perform("/v1/forget", [("node", NameList(node).field)]) }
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

    func run() throws { try options.perform("/v1/announce", [("text", text)]) }
}

/// `hokmd log-level`: shows or changes the log level of a running node.
struct LogLevelCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "log-level",
        abstract: "Shows a node's log level, or changes it until its next reload.")

    @Argument(help: "\(LogLevel.placeholder)")
    var level: String?
    @OptionGroup var options: OperatorOptions

    func validate() throws {
        guard let level, (try? LogLevel(text: level)) == nil else { return }
        throw ValidationError("'\(level)' is not one of \(LogLevel.placeholder)")
    }

    func run() throws {
        guard level == nil else {
            return try options.perform("/v1/log-level", [("level", level?.lowercased())])
        }
        let report = try options.client().get("/v1/log-level")
        print(options.json ? report.text : report.value["level"]?.string ?? "?")
    }
}
