/// The values that expressions are calculated from.
struct EvaluationContext {
    let metrics: ClusterMetrics
    let startTimeSeconds: Double
    let quorum: Double
    /// What percentages refer to. With 1 they are plain fractions.
    var whole = 1.0

    func coverage(of metric: Metric) -> Coverage {
        let coverage = metrics[metric].coverage(quorum)
        // If no server is active, no report is missing.
        return metrics.serving == 0 ? min(coverage, .awaited) : coverage
    }
}
