internal import Core
internal import Link
internal import Policy

/// Decides whether a sudden drop in the number of players is an outage, which needs an operator.
///
/// The collapse guard keeps the servers in any case. But it is no outage if the players gave up their
/// seats themselves, as at the end of a load test or a tournament, or if they are back.
struct CollapseWatch: Sendable {
    private enum State {
        case calm
        case judging(since: Moment)
        case outage(most: Double, least: Double)
    }

    private var state = State.calm
    private var meter = ActivityMeter()
    /// The players who sent `leave` within `leavesKeptFor`.
    private var leaves: [(at: Moment, count: Int)] = []
    /// Numbers of players from before this time belong to a collapse that is over.
    private var closedAt: Moment?

    /// The reports of the balancers can arrive this much later than the reports of the servers.
    private static let judgingTime = Duration.seconds(5)
    /// Short enough that the players who leave after their matches can't explain a collapse.
    private static let leavesKeptFor = Duration.seconds(30)
    private static let explainedShareMin = 0.8

    mutating func receive(_ report: NodeReport, at now: Moment) {
        guard let metrics = report.status.metrics else { return }
        let count = meter.increase(metrics, of: report.id, at: .milliseconds(now.milliseconds))[
            .seatsLeft]
        guard count > 0 else { return }
        leaves.removeAll { now - $0.at > Self.leavesKeptFor || $0.at > now }
        leaves.append((now, count))
    }

    /// Returns the text of the alarm if there is an outage. Called with each decision.
    mutating func update(_ decision: Decision, by collapse: Guards.Collapse?) -> String? {
        guard let collapse, decision.outcome.alerts.contains(.collapsed) else {
            state = .calm
            return nil
        }
        if let players = decision.input.metrics[.players].value(.sum) {
            advance(players: players, decision, by: collapse)
        }
        guard case .outage(let most, let least) = state else { return nil }
        let from = Int(exactly: most.rounded()) ?? 0
        let to = Int(exactly: least.rounded()) ?? 0
        return
            "The scaler removes no server, since the players dropped from \(from) to \(to) at once."
    }

    private mutating func advance(
        players: Double, _ decision: Decision, by collapse: Guards.Collapse
    ) {
        let now = decision.time
        if case .outage(let most, _) = state {
            let isBack = !EngineState.isCollapse(from: most, to: players, by: collapse)
            if isBack {
                state = .calm
                closedAt = now
            }
            return
        }
        let start = closedAt.map { min($0, now) } ?? Moment(milliseconds: .min)
        let recent = decision.input.state.players.entries.first { $0.at >= start }
        guard let most = recent?.value,
            EngineState.isCollapse(from: most, to: players, by: collapse)
        else {
            state = .calm
            return
        }
        guard case .judging(let since) = state, since <= now else {
            state = .judging(since: now)
            return
        }
        guard now - since >= Self.judgingTime else { return }
        let left = leaves.filter { now - $0.at <= Self.leavesKeptFor }.reduce(0) { $0 + $1.count }
        if Double(left) >= (most - players) * Self.explainedShareMin {
            state = .calm
            closedAt = now
        } else {
            state = .outage(most: most, least: players)
        }
    }
}
