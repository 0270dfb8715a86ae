import JSON

/// Formats the response of `/v1/rollout` for a terminal.
struct RolloutScreen {
    let answer: JSONValue
    let style: TerminalStyle

    private var rollout: JSONValue { answer["rollout"] ?? .null }

    var lines: [String] {
        let launches = "New servers get \(name(answer["version"]))."
        guard !rollout.isNull else { return [progress, style.text(launches, .plain)] }
        let isActive = rollout["active"]?.bool == true
        let notes = [isActive ? share : launches, unmanaged].compactMap { $0 }
        return [style.text(title, .heading), progress] + notes.map { style.text($0, .plain) }
            + (isActive ? [""] + comparison.lines(style) : [])
    }

    /// The phase, and what the scaler does in it.
    var progress: String {
        guard let phase = rollout["phase"]?.string else { return "No rollout has been started." }
        let isPaused = rollout["paused"]?.bool == true
        let tone: TextStyle = rollout["failed"]?.bool == true ? .bad : isPaused ? .warning : .good
        return style.text(isPaused ? "\(phase), paused" : phase, tone)
            + style.text(": \(rollout["text"]?.string ?? "")", .plain)
    }

    private var title: String {
        let by = rollout["by"]?.string.map { " by \($0)" } ?? ""
        return "Rollout from \(name(rollout["from"])) to \(name(rollout["version"])), "
            + "\(rollout["strategy"]?.string ?? "?"), started \(rollout["started_at"]?.string ?? "?")\(by)"
    }

    private var share: String? {
        guard let share = rollout["share"]?.double, let steps = rollout["steps"]?.int, steps > 1
        else { return nil }
        return "Step \(rollout["step"]?.int ?? 0) of \(steps): "
            + "\(Int((share * 100).rounded()))% of new rooms go to the new version."
    }

    private var unmanaged: String? {
        let names = (rollout["unmanaged"]?.array ?? []).compactMap(\.string)
        guard !names.isEmpty else { return nil }
        return "Not launched by the scaler, so not replaced: \(names.joined(separator: ", "))"
    }

    private var comparison: TextTable {
        let counts = ["servers", "starting", "rooms", "requests", "errors", "crashes"]
        var table = TextTable(
            [.init("VERSION")]
                + (counts + ["response"]).map { .init($0.uppercased(), number: true) })
        for (key, version) in [("old", "from"), ("new", "version")] {
            let side = rollout[key]
            let time = side?["response_seconds"]?.double.map {
                "\(($0 * 10_000).rounded() / 10) ms"
            }
            let cells: [String] = counts.map { "\(side?[$0]?.int ?? 0)" } + [time ?? "-"]
            table.rows.append(
                [.init(rollout[version]?.string ?? "default")] + cells.map { .init($0) })
        }
        return table
    }

    private func name(_ version: JSONValue?) -> String { version?.string ?? "the default version" }
}
