internal import Core

/// The collapse guard. If many players disappear at once, the game has probably failed for them and
/// they will return, so the guard prevents scale-in for a while.
extension EngineState {
    /// A smaller drop than this is no collapse. The unit is the standard deviation of the number of
    /// players who come and go independently.
    private static let scatter = 4.0
    private static let usualPeriod = Duration.seconds(86_400)
    private static let usualCount = 3

    /// Whether the guard prevents scale-in now.
    func isCollapsed(at now: Moment) -> Bool { frozenUntil.map { now < $0 } ?? false }

    package static func isCollapse(
        from most: Double, to count: Double, by collapse: Guards.Collapse
    ) -> Bool {
        count <= most * (1 - collapse.drop) && most - count > scatter * most.squareRoot()
    }

    /// Checks whether the number of players has dropped too far below its recent maximum.
    mutating func watch(players count: Double?, at now: Moment, by collapse: Guards.Collapse?) {
        guard let collapse else {
            frozenUntil = nil
            return
        }
        // If the clock was set back, the guard ends no later than it would if it began now.
        frozenUntil = frozenUntil.flatMap { until in
            until <= now ? nil : min(until, now + collapse.freezeScaleIn)
        }
        guard let count else { return }
        players.add(count, at: now, keep: collapse.within) { $0 >= $1 }
        let most = players.first(within: collapse.within, of: now) ?? count
        guard Self.isCollapse(from: most, to: count, by: collapse) else { return }
        collapses.removeAll { now - $0 > Self.usualPeriod || $0 > now }
        let isNew = collapses.last.map { now - $0 > collapse.within + collapse.freezeScaleIn }
        if isNew ?? true { collapses.append(now) }
        // If this happens so often, it is a property of the load and not a failure.
        guard collapses.count <= Self.usualCount else { return }
        frozenUntil = now + collapse.freezeScaleIn
    }
}
