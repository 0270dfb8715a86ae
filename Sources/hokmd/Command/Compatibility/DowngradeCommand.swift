import Admin
import ArgumentParser

/// `hokmd downgrade`: prepares a running cluster for the return to release 0.3.0.
struct DowngradeCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "downgrade",
        abstract: "Moves the cluster's rooms and results into files that release 0.3.0 reads.",
        discussion: """
            Games go on meanwhile. When it returns, install 0.3.0 on this node first. A restart of \
            this node with the present release undoes the command.
            """)

    @Option(
        help: ArgumentHelp("When to stop waiting. The migration goes on.", valueName: "seconds"))
    var wait = 600
    @OptionGroup var options: OperatorOptions

    func validate() throws { try requireOption("--wait", wait, in: 0...86_400) }

    func run() throws {
        let end = ContinuousClock.now + .seconds(wait)
        var shown: String?
        while true {
            // The node itself waits some seconds before it refuses.
            do throws(Failure) { return try options.perform(.downgrade) } catch {
                guard error.reason.hasPrefix(DowngradeAction.waiting), .now < end else {
                    throw error
                }
                if shown != error.reason { Failure.printError(TerminalStyle.clean(error.reason)) }
                shown = error.reason
            }
        }
    }
}
