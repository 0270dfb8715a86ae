import ArgumentParser
import NodeAdmin
import Policy
import Text

/// `hokmd webhooks`: shows, tests and repeats the delivery of events to the site.
struct WebhooksCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "webhooks", abstract: "Shows, tests and repeats the delivery of results.",
        subcommands: [Status.self, Test.self, Resend.self, GiveUp.self],
        defaultSubcommand: Status.self)

    struct Status: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "status",
            abstract: "Shows which node sends events, and which ones are undelivered.")
        @OptionGroup var options: OperatorOptions

        func run() throws { try options.show(GetWebhooks(), WebhooksCommand.lines) }
    }

    struct Test: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "test",
            abstract: "Posts an event of the type `test` from each node that may send.")
        @OptionGroup var options: OperatorOptions

        func run() throws { try options.perform(TestWebhook()) }
    }

    struct Resend: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "resend",
            abstract: "Sends events again, each with its original webhook-id.",
            discussion: """
                Without an argument it sends all undelivered events now, also those that are no \
                longer retried. It ends a pause that the site has asked for. \
                An event that the site has accepted before gets one attempt.
                """)
        @Argument(help: "The ID of a match, to send only its result.")
        var id: String?
        @Option(help: "Send all events since then: a date, a time, or an age such as 2h.")
        var since: MomentArgument?
        @OptionGroup var options: OperatorOptions

        func validate() throws {
            // An empty argument, as from an unset variable, must not select all events.
            guard id != "", id == nil || since == nil else {
                throw ValidationError("name either a match or --since")
            }
        }

        func run() throws {
            var call = ResendWebhook()
            call.id = id
            call.since = since?.past
            try options.perform(call)
        }
    }

    struct GiveUp: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "give-up", abstract: "Stops sending events that the site does not accept.",
            discussion: """
                They then count as delivered, and the store may delete them when they are old or \
                it needs space. Until then, `resend` with an ID or --since still sends them.
                """)
        @Argument(help: "The ID of a match, to give up only its result.")
        var id: String?
        @Option(help: "Give up all events before then: a date, a time, or an age such as 2h.")
        var before: MomentArgument?
        @OptionGroup var options: OperatorOptions

        func validate() throws {
            guard id != "", (id == nil) != (before == nil) else {
                throw ValidationError("name either a match or --before")
            }
        }

        func run() throws {
            var call = GiveUpWebhook()
            call.id = id
            call.before = before?.past
            try options.perform(call)
        }
    }

    static func lines(_ report: WebhooksReport, _ style: TerminalStyle) -> [String] {
        guard !report.keepers.isEmpty else { return ["no node with a state-dir runs"] }
        var table = TextTable(
            ["NODE", "ROLE", "SITE"], numbers: ["UNDELIVERED", "OLDEST", "STORED"],
            then: ["PROBLEM"])
        for replica in report.keepers {
            table.rows.append([
                .init(replica.node), .init(replica.role), .init(replica.site ?? "-"),
                .init(replica.undelivered.map { "\($0)" } ?? "-"),
                .init(replica.oldestUndeliveredSeconds.map(Quantities.time) ?? "-"),
                .init(replica.bytes.map(Quantities.bytes) ?? "-"),
                .init(replica.problem ?? replica.lastFailure ?? "", .bad),
            ])
        }
        let pauses = report.keepers.compactMap { replica in
            replica.pausedSeconds.map {
                "\(TerminalStyle.clean(replica.node)) is paused for \(Quantities.time(seconds: $0)) by the site's "
                    + "Retry-After; `hokmd webhooks test` or `resend` ends the pause"
            }
        }
        return table.lines(style) + pauses
    }
}
