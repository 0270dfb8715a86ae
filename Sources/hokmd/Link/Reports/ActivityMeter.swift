public import Core

/// Converts the totals that nodes report into increments, so that each event is counted once.
///
/// Reports may be lost, repeated or out of order, and nodes may restart.
public struct ActivityMeter: Equatable, Sendable {
    private struct Reading: Equatable {
        var instance: UInt64
        var totals: ActivityCounts
        var at: Duration
    }

    private var readings: [NodeID: Reading] = [:]
    private var began: Duration?

    /// How long the totals of a silent node are kept. Launched servers never reuse a name.
    private static let keptFor = Duration.seconds(3_600)

    public init() {}

    /// Returns what happened on a node since its previous report.
    ///
    /// The first report of a node counts only if the node started after this meter. The totals of
    /// an older node belong to the past.
    ///
    /// - Parameter now: the time since any fixed moment.
    public mutating func increase(
        _ figures: NodeFigures, of node: NodeID, at now: Duration
    ) -> ActivityCounts {
        let began = began ?? now
        self.began = began
        let last = readings[node]
        if let last, figures.instance < last.instance { return ActivityCounts() }
        if let last, figures.instance == last.instance {
            let increase = figures.totals - last.totals
            readings[node] = Reading(
                instance: last.instance, totals: last.totals + increase, at: now)
            return increase
        }
        readings = readings.filter { now - $0.value.at < Self.keptFor }
        readings[node] = Reading(instance: figures.instance, totals: figures.totals, at: now)
        // A node can adopt a newer instance number without a restart, and keeps its totals then.
        let unseenFor = min(now - (last?.at ?? began), Self.keptFor)
        return .seconds(figures.uptimeSeconds) <= unseenFor ? figures.totals : ActivityCounts()
    }
}
