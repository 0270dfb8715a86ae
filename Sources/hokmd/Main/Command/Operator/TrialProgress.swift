import JSON
import Scaler

/// Turns the reports about a trial's machine into one line for each step, and finds the step that has failed.
struct TrialProgress {
    struct Line: CustomStringConvertible {
        let seconds: Int64
        let step: String
        let text: String

        var description: String {
            let time = "\(seconds) s"
            let indent = String(repeating: " ", count: max(6 - time.count, 0))
            return "\(indent)\(time)  \(TerminalStyle.clean(text))"
        }

        var json: JSONValue {
            ["seconds": .int(seconds), "step": .string(step), "text": .string(text)]
        }
    }

    private(set) var isOver = false
    private(set) var isCancelled = false
    private var latest: TrialReport.Machine?
    private var reached: TrialReport.Step?
    private var scalers: [String] = []
    /// A machine that the provider has listed may still fail in its creation.
    private var givenUp: (after: TrialReport.Step, reason: String)?

    /// Names the step that has failed, and its remedy; nil if the machine was ready.
    var failure: String? {
        guard reached != .ready else { return nil }
        guard let reached, let name = latest?.name else {
            return "the scaler has ended the trial at once; see its log"
        }
        let cause =
            isCancelled ? "the trial was cancelled" : givenUp?.reason ?? "the scaler has deleted it"
        let (missing, remedy) = advice(after: givenUp?.after ?? reached)
        let condition = isCancelled ? "If that step took too long: " : ""
        return "\(name) \(missing): \(cause). \(condition)\(remedy)"
    }

    mutating func cancel(after time: Duration) -> [Line] {
        isCancelled = true
        let text = "the scaler deletes the machine; a second Ctrl-C ends only this command"
        return [Line(seconds: time.components.seconds, step: "cancelled", text: text)]
    }

    mutating func update(_ report: TrialReport, after time: Duration) -> [Line] {
        var lines: [Line] = []
        func add(_ step: String, _ text: String) {
            lines.append(Line(seconds: time.components.seconds, step: step, text: text))
        }
        // Another operator's trial may have begun since the last report.
        guard let machine = report.machine, machine.name == latest?.name ?? machine.name else {
            isOver = true
            guard let name = latest?.name else { return lines }
            // The call to delete a machine that was never listed proves nothing.
            let unlisted =
                "the provider does not list \(name); if it appears, the scaler deletes it"
            add("deleted", reached == .requested ? unlisted : "\(name) is deleted")
            return lines
        }
        let steps = TrialReport.Step.allCases
        let shown = reached.flatMap(steps.firstIndex) ?? -1
        for (index, step) in steps.enumerated()
        where index > shown && index <= steps.firstIndex(of: machine.step) ?? 0 {
            add(step.rawValue, Self.text(of: step, machine.name))
            reached = step
        }
        if givenUp == nil, let failure = machine.failure {
            givenUp = (machine.step, failure)
            add("failed", "\(machine.name) is \(failure)")
        }
        if let failure = machine.deletionFailure, failure != latest?.deletionFailure {
            add(
                "deleting",
                "\(machine.name) is not deleted yet, and the scaler tries again: \(failure)")
        }
        latest = machine
        scalers = report.scalers
        return lines
    }

    private static func text(of step: TrialReport.Step, _ name: String) -> String {
        switch step {
        case .requested: "the scaler asks the provider for \(name)"
        case .created: "the provider lists the machine"
        case .invited: "the machine has installed hokmd, and has used its invitation"
        case .joined: "the node has joined the cluster"
        case .ready: "the node serves rooms; the scaler now drains and deletes it"
        }
    }

    private func advice(after step: TrialReport.Step) -> (missing: String, remedy: String) {
        switch step {
        case .requested:
            (
                "was not created",
                "Check the provisioner's options, its credentials and your quota at the provider."
            )
        case .created:
            (
                "has never used its invitation",
                "Its image needs cloud-init, and the machine must reach the package and a scaler "
                    + "(\(scalers.joined(separator: " or ")), TCP). While a trial runs, the "
                    + "machine's /var/log/cloud-init-output.log has the cause."
            )
        case .invited:
            (
                "has not joined",
                "Open the gossip port for UDP in both directions. While a trial runs, "
                    + "`journalctl -u hokmd` on the machine has the cause."
            )
        case .joined, .ready:
            (
                "has not become ready",
                "Open the link port for TCP in both directions. While a trial runs, "
                    + "`hokmd status` names what the node waits for."
            )
        }
    }
}
