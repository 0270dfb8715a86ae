internal import Core
internal import Referee

/// Checks R6 for one viewer at a table of friends: the room's timers have survived the faults, so
/// that no player waits for an absent one.
struct StallCheck {
    /// The longest timer, for a new host, has 60 s. A failover may add 30 s.
    static let waitMax = Duration.seconds(100)

    /// What the room must do by itself, and since when.
    private var awaited: [(what: String, since: Instant)] = []

    var isWaiting: Bool { !awaited.isEmpty }

    mutating func update(_ chart: SeatingChart, turn: (seat: Int, ply: Int)?, now: Instant) {
        awaited = Self.duties(chart, turn).map { what in
            awaited.first { $0.what == what } ?? (what, now)
        }
    }

    /// Describes what the room should have done by now.
    func overdue(at now: Instant) -> String? {
        awaited.first { $0.since.duration(to: now) >= Self.waitMax }?.what
    }

    private static func duties(_ chart: SeatingChart, _ turn: (seat: Int, ply: Int)?) -> [String] {
        let players = chart.seats.compactMap { $0?.isBot == false ? $0 : nil }
        var duties: [String] = []
        if chart.isHosted, chart[chart.host]?.isOnline != true, players.contains(where: \.isOnline)
        {
            duties.append("a new host")
        }
        if !chart.ready.isEmpty { duties.append("the rematch") }
        guard chart.phase == .running else { return duties }
        for player in players where chart.hasStandIns && !player.isOnline && !player.hasStandIn {
            duties.append("a stand-in for \(player.name)")
        }
        if chart.isPaused {
            if players.contains(where: { !$0.hasStandIn }) { duties.append("the end of the pause") }
            if let turn, let holder = chart[turn.seat], holder.isBot || !holder.isOnline,
                players.contains(where: \.isOnline)
            {
                duties.append("the move \(turn.ply) before a connected player's turn")
            }
        } else if let turn, let holder = chart[turn.seat], holder.isBot || holder.hasStandIn {
            duties.append("the bot's move \(turn.ply) on seat \(turn.seat)")
        }
        return duties
    }
}
