import ArgumentParser
import NodeAdmin

/// `hokmd top`: shows the status and keeps it up to date.
struct TopCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "top", abstract: "Shows the status and refreshes it; q quits.")

    @Option(help: "Seconds between two updates.")
    var interval = 2

    @Option(help: "Exit after this many updates.")
    var count: Int?

    @OptionGroup var options: OperatorOptions

    func validate() throws {
        try requireOption("--interval", interval, in: 1...3600)
        guard count.map({ $0 > 0 }) ?? true else {
            throw ValidationError("--count must be at least 1")
        }
        guard !options.json else {
            throw ValidationError("top has no JSON output; use status --json")
        }
    }

    func run() throws {
        let client = try options.client()
        // The command fails if the first request does. Later failures are shown on the screen.
        var latest: StatusReport = try client.ask(GetStatus())
        let screen = LiveScreen()
        defer { screen.end() }
        var updates = 0
        var failure: String?
        while true {
            var lines = StatusScreen(status: latest, style: screen.style).lines
            if let failure { lines.append(screen.style.text(failure, .bad)) }
            screen.show(lines)
            updates += 1
            if let count, updates >= count { return }
            guard !screen.wait(seconds: interval) else { return }
            do throws(Failure) {
                latest = try client.ask(GetStatus())
                failure = nil
            } catch {
                failure = "update failed: \(error.reason)"
            }
        }
    }
}
