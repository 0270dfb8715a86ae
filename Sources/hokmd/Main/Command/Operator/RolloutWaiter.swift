import Glibc
import Load
import NIOCore
import NodeAdmin
import Scaler

/// Follows a rollout to its end, and prints each step. With `--json` it prints the last status.
struct RolloutWaiter {
    let options: OperatorOptions

    private static let interval = TimeAmount.milliseconds(500)
    /// A rollout outlasts a restart of its scaler or of the node that is asked.
    private static let silenceMax = Duration.seconds(120)

    /// Throws unless the rollout was completed, or `acceptsRollBack` is set.
    func wait(acceptsRollBack: Bool) async throws {
        let client = try options.client()
        var report = try client.send(GetRollout())
        var state: RolloutReport = try report.decoded()
        let id = state.rollout?.id
        var shown: String?
        while true {
            let line = RolloutScreen(report: state, style: .standardOutput).progress
            if line != shown, !options.json { print(line) }
            shown = line
            // A deploy job's log should show each step when it happens.
            fflush(nil)
            guard state.rollout?.active == true else { break }
            report = try await next(from: client)
            state = try report.decoded()
            guard state.rollout?.id == id else {
                throw Failure(
                    .failed, "the scaler no longer has this rollout; see hokmd rollout status")
            }
        }
        if options.json { print(report.text) }
        guard state.rollout?.phase == "rolled-back", !acceptsRollBack else { return }
        let reason = state.rollout?.reason.map { ": \($0)" } ?? ""
        throw Failure(.failed, TerminalStyle.clean("the rollout was rolled back\(reason)"))
    }

    private func next(from client: AdminClient) async throws -> AdminClient.Report {
        let end = ContinuousClock.now + Self.silenceMax
        while true {
            try await pause(Self.interval)
            do {
                return try client.send(GetRollout())
            } catch {
                guard ContinuousClock.now < end else { throw error }
            }
        }
    }
}
