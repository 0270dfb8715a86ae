public import Core

/// Converts the totals that nodes report into increments, so that each event is counted once.
///
/// Reports may be lost, repeated or out of order, and nodes may restart.
public struct ActivityMeter: Equatable, Sendable {
    private struct Reading: Equatable {
        var instance: UInt64
        var uptimeSeconds: Int
        var totals: Counts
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
        _ metrics: ReportedMetrics, of node: NodeID, at now: Duration
    ) -> Counts {
        let began = began ?? now
        self.began = began
        var reading = Reading(
            instance: metrics.instance, uptimeSeconds: metrics.uptimeSeconds,
            totals: metrics.totals, at: now)
        guard let last = readings[node] else {
            readings = readings.filter { now - $0.value.at < Self.keptFor }
            readings[node] = reading
            let isNew = .seconds(metrics.uptimeSeconds) <= min(now - began, Self.keptFor)
            return isNew ? metrics.totals : Counts()
        }
        guard metrics.instance >= last.instance else { return Counts() }
        // A node can adopt a newer instance number without a restart, and keeps its totals then.
        let hasRestarted =
            metrics.instance > last.instance
            && (metrics.uptimeSeconds < last.uptimeSeconds
                || last.totals - metrics.totals != Counts())
        let counted = hasRestarted ? Counts() : last.totals
        let increase = metrics.totals - counted
        reading.totals = counted + increase
        readings[node] = reading
        return increase
    }
}
