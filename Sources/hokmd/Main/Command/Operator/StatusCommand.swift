import ArgumentParser
import Glibc
import JSON
import NodeAdmin

/// `hokmd status`: shows a node and its cluster on one screen.
struct StatusCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "status", abstract: "Shows a running node and its cluster on one screen.")

    @OptionGroup var options: OperatorOptions

    @Flag(help: "Only check that the node is ready: exit code 0 if so, else 1 with the reason.")
    var ready = false

    @Flag(
        name: .shortAndLong,
        help: "Also show the view, the store, the ports and the scaler's reasons.")
    var verbose = false

    func run() throws {
        guard !ready else { return try checkReadiness() }
        let detail: StatusScreen.Detail =
            verbose ? .reasons : isatty(STDOUT_FILENO) == 1 ? .brief : .metrics
        try options.show(GetStatus()) { StatusScreen(status: $0, style: $1, detail: detail).lines }
    }

    /// A node that does not answer also gives exit code 1: Docker defines no other code for a
    /// failed health check.
    private func checkReadiness() throws(Failure) {
        let client = AdminClient(address: try options.address(), token: nil)
        let reason = client.notReadyReason()
        if options.json {
            let report: JSONValue = [
                "ready": .bool(reason == nil), "reason": reason.map { .string($0) } ?? .null,
            ]
            print(report.description)
        }
        if let reason { throw Failure(.failed, "not ready: \(reason)") }
        if !options.json { print("ready") }
    }
}
