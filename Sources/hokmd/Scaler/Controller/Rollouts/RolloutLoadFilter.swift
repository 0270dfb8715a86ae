internal import Policy

/// Removes the effects of a rollout from the load that the scaling policy sees.
struct RolloutLoadFilter: Sendable {
    private var recent: [ClusterMetrics] = []
    /// For how many more samples the median applies.
    private var samplesLeft = 0

    /// A move distorts up to two samples, and the median of five ignores two.
    private static let samplesMax = 5

    /// Servers report at different moments, so a room that moves is counted twice or not at all.
    /// During a rollout and shortly after it, such counts are the median of the last samples.
    mutating func smooth(_ metrics: inout ClusterMetrics, isRollingOut: Bool) {
        recent = recent.suffix(Self.samplesMax - 1) + [metrics]
        samplesLeft = isRollingOut ? Self.samplesMax : max(samplesLeft - 1, 0)
        guard samplesLeft > 0 else { return }
        for metric in [Metric.players, .rooms, .connections] where metrics[metric].fresh > 0 {
            let sums = recent.filter { $0[metric].fresh > 0 }.map { $0[metric].sum }.sorted()
            metrics[metric].sum = sums[sums.count / 2]
        }
    }

    /// Returns the load as it would be without a rollout's additional servers, which lower every
    /// average. They count as starting, so that the budget still includes them.
    static func removing(surplus: Int, from metrics: ClusterMetrics) -> ClusterMetrics {
        guard surplus > 0 else { return metrics }
        var result = metrics
        result.ready -= surplus
        result.starting += surplus
        // These do not add up when fewer servers carry the load.
        let unchanged: [Metric] = [.memory, .responseTime, .queueLength]
        for metric in Metric.allCases where !unchanged.contains(metric) {
            let joining = min(metrics[metric].joining, surplus)
            let fresh = max(min(surplus - joining, metrics[metric].fresh - 1), 0)
            result[metric].joining -= joining
            result[metric].fresh -= fresh
            result[metric].expected = max(metrics[metric].expected - joining - fresh, 1)
        }
        return result
    }
}
