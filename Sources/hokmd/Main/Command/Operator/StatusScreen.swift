import Monitoring
import NodeAdmin
import Text

/// Formats a node's status as one screen of text.
struct StatusScreen {
    let status: StatusReport
    let style: TerminalStyle
    var detail = Detail.brief

    /// How much is shown. A line that needs attention is always shown.
    enum Detail: Comparable {
        case brief
        /// Also the lines with plain metrics, which scripts read from a pipe.
        case metrics
        /// Also the sentences that explain them.
        case reasons
    }

    /// Scripts match lines such as `ready    yes`, so a longer key must not widen the column.
    private static let keyWidth = 9

    var lines: [String] { head + [""] + nodes + alarms }

    private var head: [String] {
        let uptime = Quantities.time(seconds: status.uptimeSeconds)
        let node = "\(status.ownName), mode \(status.mode), version \(status.version), up \(uptime)"
        let table: KeyValuePairs<String, String?> = [
            "node": plain(node), "cluster": plain(status.cluster), "ready": readiness,
            "quorum": quorum,
            "survives": shown(survived, from: hasSeveralMachines ? .brief : .reasons),
            "needs": shown(needed, from: hasSeveralMachines ? .brief : .reasons),
            "view": shown(view.map(plain), from: .metrics), "rooms": rooms,
            "stored": shown(stored, from: status.storage?.lostToday == 0 ? .metrics : .brief),
            "database": database, "backup": backup,
            "format": status.migration.map { style.text($0.text, .warning) },
            "players": plain(players), "seats": shown(seats.map(plain), from: .reasons),
            "limit": status.balancers?.text.map { style.text($0, .warning) },
            "queue": shown(plain(queue), from: status.queue == 0 ? .metrics : .brief),
            "answers": shown(availability.map(plain), from: .metrics),
            "scaler": plain(scaler), "servers": servers.map(plain),
            "error": status.servers.lastError.map { style.text($0, .warning) },
            "fallback": shown(fallback.map(plain), from: .reasons),
            "decided": shown(decision.map(plain), from: .reasons),
            "changed": shown(change.map(plain), from: .reasons),
            "listens": shown(plain(addresses), from: .metrics),
        ]
        return table.compactMap { key, value in
            let gap = String(repeating: " ", count: Self.keyWidth - key.count)
            return value.map { style.text(key, .faint) + gap + $0 }
        }
    }

    private func shown(_ line: String?, from least: Detail) -> String? {
        detail >= least ? line : nil
    }

    private func plain(_ text: String) -> String { style.text(text, .plain) }

    private var readiness: String {
        guard status.ready else {
            return style.text("no: \(status.unreadyReason ?? "unknown")", .bad)
        }
        return has(.noBalancers)
            ? style.text("yes, but no balancer takes players", .bad) : style.text("yes", .good)
    }

    private func has(_ kind: AlarmKind) -> Bool {
        status.alarms.contains { $0.name == kind.rawValue }
    }

    private var quorum: String {
        status.quorum
            ? style.text("yes", .good)
            : style.text("no: nothing is changed until a majority of voters is back", .bad)
    }

    /// An operator of one machine expects to depend on it.
    private var hasSeveralMachines: Bool {
        Set(status.nodes.filter { $0.status != .left }.compactMap(\.machine)).count > 1
    }

    private var survived: String? { status.survives?.survivedText.map { style.text($0, .good) } }
    private var needed: String? { status.survives?.neededText.map { style.text($0, .warning) } }

    private var view: String? {
        guard let view = status.view else { return nil }
        func names(_ list: [String]) -> String { list.joined(separator: " ") }
        let draining = view.draining.isEmpty ? "" : ", draining \(names(view.draining))"
        return "\(view.number), serving \(view.serving.isEmpty ? "none" : names(view.serving))"
            + "\(draining), voters \(names(view.voters))"
    }

    private var rooms: String {
        let rooms = status.rooms
        guard detail > .brief || has(.roomsUnreplicated) || rooms.paused > 0 else {
            return plain("\(rooms.total)")
        }
        return [
            plain("\(rooms.total), \(rooms.replicated) with a copy"),
            style.text(
                "\(rooms.unreplicated) without", has(.roomsUnreplicated) ? .warning : .plain),
            style.text("\(rooms.paused) paused", rooms.paused > 0 ? .bad : .plain),
        ].joined(separator: ", ")
    }

    private var stored: String? {
        guard let storage = status.storage else { return nil }
        let write = storage.writeP99Seconds.map { ", write p99 \(($0 * 10_000).rounded() / 10) ms" }
        let place =
            storage.database == nil
            ? "on \(storage.keepers.joined(separator: " "))" : "in PostgreSQL"
        return plain(
            "\(Quantities.counted(storage.rooms, "room")) \(place), "
                + "\(Quantities.bytes(storage.bytes))\(write ?? ""); today \(storage.restoredToday) "
                + "restored, \(storage.dealtAnewToday) dealt anew, ")
            + style.text("\(storage.lostToday) lost", storage.lostToday > 0 ? .warning : .plain)
    }

    private var backup: String? {
        status.backupAgeSeconds.map { plain("\(Quantities.time(seconds: $0)) ago") }
    }

    private var database: String? {
        guard let database = status.storage?.database else { return nil }
        var line = plain(database.address)
        if !database.connected.isEmpty {
            let names = database.connected.joined(separator: " ")
            line += plain(", \(database.tls ? "with" : "without") TLS, connected: \(names)")
        }
        guard !database.failing.isEmpty else { return line }
        return line + ", " + style.text("failing: \(database.failing.joined(separator: " "))", .bad)
    }

    private var players: String {
        let seats = status.seats
        return "\(status.players) of \(seats) seats"
            + (detail == .reasons && seats < status.capacity
                ? " (the servers take up to \(status.capacity) players), " : ", ")
            + Quantities.counted(status.connections, "connection")
    }

    private var queue: String { "\(status.queue) waiting for a table" }

    private var seats: String? {
        guard let seats = status.seatsPerServer, let reason = status.seatsReason else { return nil }
        return "\(seats) a server: \(reason)"
    }

    /// Nil until a player has sent a request, or the cluster has been down.
    private var availability: String? {
        let today = status.availabilityToday
        let good = Double(today.requestsInTime)
        let missed = Double(today.requestsMissed)
        let down =
            today.downSeconds > 0 ? "down for \(Quantities.time(seconds: today.downSeconds))" : nil
        guard good + missed > 0 else { return down.map { "\($0) today" } }
        // Rounded down, so that 100 % means all.
        let share = (good * 10_000 / (good + missed)).rounded(.down) / 100
        return "\(share) % within a second today, \(today.requestsMissed) missed"
            + (down.map { "; \($0)" } ?? "")
    }

    private var scaler: String {
        guard let scaler = status.scaler else { return "none" }
        var parts = [scaler.acting.map { "acts on \($0)" } ?? "does not act"]
        // A scaler reports its mode a few seconds after it has become the active one.
        let reported = status.scalerMode ?? scaler.acting.map { _ in "not reported yet" }
        let mode = reported.flatMap { $0 == "act" ? nil : " (mode \($0))" } ?? ""
        if let policy = scaler.policy?.name { parts.append("policy \(policy)\(mode)") }
        return parts.joined(separator: ", ")
    }

    private var servers: String? {
        let servers = status.servers
        guard let wanted = servers.wanted, status.scalerMode == "act" else { return nil }
        let booting = (servers.booting ?? []).map {
            "\($0.name) for \(Quantities.time(seconds: $0.seconds))"
        }
        let balancers = status.balancers.flatMap { all in
            all.wanted.map { "; balancers: \(all.ready) ready, \($0) wanted" }
        }
        return "\(servers.ready) ready, \(wanted) wanted\(balancers ?? "")"
            + (booting.isEmpty ? "" : "; starting: \(booting.joined(separator: ", "))")
    }

    /// What keeps the selected policy from deciding.
    private var fallback: String? {
        status.policyFallback.map { "\($0) decides: \(status.policyFallbackReason ?? "?")" }
    }

    private var decision: String? { status.scaler?.lastDecision.map(text(of:)) }

    /// The latest decision that changed the number of servers, if there was another one since.
    private var change: String? {
        guard status.scaler?.lastDecision?.action == "none" else { return nil }
        return status.scaler?.lastAction.map(text(of:))
    }

    private func text(of decision: DecisionReport) -> String {
        "\(Quantities.time(seconds: decision.ageSeconds)) ago, \(decision.reason)"
    }

    private var addresses: String {
        let all = status.addresses
        return [
            ("players", all.players), ("gossip", all.gossip), ("link", all.link),
            ("admin", all.admin),
        ]
        .compactMap { name, address in address.map { "\(name) \($0)" } }.joined(separator: ", ")
    }

    private var nodes: [String] {
        var table = TextTable(
            MemberCells.columns, numbers: ["ROOMS", "PLAYERS", "CONNECTIONS", "CPU", "MEMORY"])
        for node in status.nodes {
            let metrics: [String?] = [
                "\(node.rooms)", "\(node.players)", "\(node.connections)",
                node.cpu.map { "\(Int(($0 * 100).rounded()))%" },
                node.memoryBytes.map(Quantities.bytes),
            ]
            let first = MemberCells.cells(
                node.node, node.status, state: node.state, modes: node.modes, zone: node.zone,
                version: node.version)
            table.rows.append(first + metrics.map { .init($0 ?? "-") })
        }
        return table.lines(style)
    }

    private var alarms: [String] {
        guard !status.alarms.isEmpty else { return [] }
        return [""]
            + status.alarms.map { alarm in
                let age = alarm.ageSeconds.map { " (for \(Quantities.time(seconds: $0)))" } ?? ""
                let tone: TextStyle =
                    switch alarm.severity {
                    case .info: .plain
                    case .warning: .warning
                    case .critical: .bad
                    }
                return style.text("\(alarm.severity.rawValue): \(alarm.text)\(age)", tone)
            }
    }
}
