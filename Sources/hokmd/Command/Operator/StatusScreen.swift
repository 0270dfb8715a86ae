import JSON

/// Formats the response of `/v1/status` as one screen of text. Leaves out fields that a node of
/// another version does not send.
struct StatusScreen {
    let status: JSONValue
    let style: TerminalStyle

    var lines: [String] {
        head + [""] + NodeTable(nodes: status["nodes"]?.array ?? []).lines(style) + alarms
    }

    private var head: [String] {
        var table: [(String, String)] = []
        let name = status["self"]?.string ?? "?"
        let mode = status["mode"]?.string ?? "?"
        let version = status["version"]?.string ?? "?"
        let uptime = Quantities.time(seconds: status["uptime_seconds"]?.int ?? 0)
        table.append(("node", plain("\(name), mode \(mode), version \(version), up \(uptime)")))
        table.append(("cluster", plain(status["cluster"]?.string ?? "?")))
        table.append(("ready", readiness))
        table.append(("quorum", quorum))
        if let view = view { table.append(("view", plain(view))) }
        table.append(("rooms", rooms))
        table.append(("players", plain(players)))
        table.append(("queue", plain("\(status["queue"]?.int ?? 0) waiting for a table")))
        if let availability { table.append(("answers", plain(availability))) }
        table.append(("scaler", plain(scaler)))
        table.append(("listens", plain(addresses)))
        let width = table.map(\.0.count).max() ?? 0
        return table.map { key, value in
            style.text(key, .faint) + String(repeating: " ", count: width - key.count + 2) + value
        }
    }

    private func plain(_ text: String) -> String { style.text(text, .plain) }

    private var readiness: String {
        guard status["ready"]?.bool != true else { return style.text("yes", .good) }
        return style.text("no: \(status["unready_reason"]?.string ?? "unknown")", .bad)
    }

    private var quorum: String {
        status["quorum"]?.bool == true
            ? style.text("yes", .good)
            : style.text("no: nothing is changed until a majority of voters is back", .bad)
    }

    private var view: String? {
        guard let view = status["view"], let number = view["number"]?.int else { return nil }
        func names(_ key: String) -> String {
            (view[key]?.array ?? []).compactMap(\.string).joined(separator: " ")
        }
        let (serving, draining) = (names("serving"), names("draining"))
        return "\(number), serving \(serving.isEmpty ? "none" : serving)"
            + (draining.isEmpty ? "" : ", draining \(draining)") + ", voters \(names("voters"))"
    }

    private var rooms: String {
        let rooms = status["rooms"]
        func count(_ key: String) -> Int { rooms?[key]?.int ?? 0 }
        let (bare, paused) = (count("unreplicated"), count("paused"))
        var parts = [plain("\(count("total")), \(count("replicated")) with a copy")]
        parts.append(style.text("\(bare) without", bare > 0 ? .warning : .plain))
        parts.append(style.text("\(paused) paused", paused > 0 ? .bad : .plain))
        return parts.joined(separator: ", ")
    }

    private var players: String {
        let capacity = status["capacity"]?.int ?? 0
        let seats = status["seats"]?.int ?? capacity
        return "\(status["players"]?.int ?? 0) of \(seats) seats"
            + (seats < capacity ? " (the servers take up to \(capacity) players), " : ", ")
            + Quantities.counted(status["connections"]?.int ?? 0, "connection")
    }

    /// Nil until a player has sent a request.
    private var availability: String? {
        guard let today = status["availability_today"], let good = today["requests_in_time"]?.int,
            let missed = today["requests_missed"]?.int, good > 0 || missed > 0
        else { return nil }
        // Rounded down, so that 100 % means all.
        let share = (Double(good) * 10_000 / (Double(good) + Double(missed))).rounded(.down) / 100
        return "\(share) % within a second today, \(missed) missed"
    }

    /// What keeps the selected policy from deciding, or its decisions from being carried out.
    private var steering: String {
        let fallback = status["policy_fallback"]?.string.map {
            "\($0) decides: \(status["policy_fallback_reason"]?.string ?? "?")"
        }
        let mode = status["scaler_mode"]?.string.flatMap { $0 == "act" ? nil : "mode \($0)" }
        let notes = [fallback, mode].compactMap { $0 }
        return notes.isEmpty ? "" : " (\(notes.joined(separator: "; ")))"
    }

    private var scaler: String {
        guard let scaler = status["scaler"], !scaler.isNull else { return "none" }
        let policy = scaler["policy"]?["name"]?.string.map { ", policy \($0)\(steering)" } ?? ""
        let acting =
            (scaler["acting"]?.string.map { "acts on \($0)" } ?? "does not act") + policy
        let instances = Quantities.counted(scaler["instances"]?.int ?? 0, "instance")
        guard let decision = scaler["last_decision"], !decision.isNull else {
            return "\(acting), \(instances), no decision yet"
        }
        let now = "\(acting), \(instances), last: \(DecisionLine(decision).text)"
        guard decision["action"] == "none", let action = scaler["last_action"], !action.isNull
        else { return now }
        return "\(now); before that \(DecisionLine(action).text)"
    }

    private var addresses: String {
        let names = ["players", "gossip", "link", "admin"]
        return names.compactMap { name in
            status["addresses"]?[name]?.string.map { "\(name) \($0)" }
        }.joined(separator: ", ")
    }

    private var alarms: [String] {
        let alarms = status["alarms"]?.array ?? []
        guard !alarms.isEmpty else { return [] }
        return [""]
            + alarms.map { alarm in
                let severity = alarm["severity"]?.string ?? "warning"
                let text = alarm["text"]?.string ?? alarm["name"]?.string ?? "?"
                let age = alarm["age_seconds"]?.int.map { " (for \(Quantities.time(seconds: $0)))" }
                let styles: [String: TextStyle] = ["critical": .bad, "info": .plain]
                return style.text("\(severity): \(text)\(age ?? "")", styles[severity] ?? .warning)
            }
    }
}
