import Scaler

/// Formats the state of a rollout for a terminal.
struct RolloutScreen {
    let report: RolloutReport
    let style: TerminalStyle

    var lines: [String] {
        let launches = "New servers get \(name(report.version))."
        guard let rollout = report.rollout else { return [progress, style.text(launches, .plain)] }
        let title =
            "Rollout from \(name(rollout.from)) to \(rollout.version), \(rollout.strategy), "
            + "started \(rollout.startedAt)\(rollout.by.map { " by \($0)" } ?? "")"
        let notes = [rollout.active ? share(rollout) : launches, unmanaged(rollout.unmanaged)]
            .compactMap { $0 }
        return [style.text(title, .heading), progress] + notes.map { style.text($0, .plain) }
            + (rollout.active ? [""] + comparison(rollout).lines(style) : [])
    }

    /// The phase, and what the scaler does in it.
    var progress: String {
        guard let rollout = report.rollout else { return "No rollout has been started." }
        let tone: TextStyle = rollout.failed ? .bad : rollout.paused ? .warning : .good
        return style.text(rollout.paused ? "\(rollout.phase), paused" : rollout.phase, tone)
            + style.text(": \(rollout.text)", .plain)
    }

    private func share(_ rollout: RolloutReport.Progress) -> String? {
        guard let share = rollout.share, rollout.steps > 1 else { return nil }
        return "Step \(rollout.step) of \(rollout.steps): "
            + "\(Int((share * 100).rounded()))% of new rooms go to the new version."
    }

    private func unmanaged(_ names: [String]) -> String? {
        guard !names.isEmpty else { return nil }
        return "Not launched by the scaler, so not replaced: \(names.joined(separator: ", "))"
    }

    private func comparison(_ rollout: RolloutReport.Progress) -> TextTable {
        let titles = ["SERVERS", "STARTING", "ROOMS", "REQUESTS", "ERRORS", "CRASHES", "RESPONSE"]
        var table = TextTable(["VERSION"], numbers: titles)
        for (version, side) in [
            (rollout.from ?? "default", rollout.old), (rollout.version, rollout.new),
        ] {
            let counts = [
                side.servers, side.starting, side.rooms, side.requests, side.errors, side.crashes,
            ]
            let time = side.responseSeconds.map { "\(($0 * 10_000).rounded() / 10) ms" } ?? "-"
            let texts: [String] = [version] + counts.map { "\($0)" } + [time]
            table.rows.append(texts.map { .init($0) })
        }
        return table
    }

    private func name(_ version: String?) -> String { version ?? "the default version" }
}
