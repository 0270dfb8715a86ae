// Evaluates a rule's condition with invented metrics, to test the rule.
extension Condition {
    /// Whether the condition holds; `nil` if it needs a metric that is missing.
    package func holds(for metrics: ClusterMetrics, startTime: Duration) -> Bool? {
        let context = EvaluationContext(
            metrics: metrics, startTimeSeconds: startTime.inSeconds, quorum: 0)
        guard let left = left.reading(in: context).value,
            let right = right.reading(in: context).value
        else { return nil }
        return compare(left, right)
    }

    /// The metrics that the condition uses.
    package var metrics: Set<Metric> {
        Set(
            Metric.allCases.filter { metric in
                [left, right].contains { side in
                    side.contains {
                        if case .metric(metric, _) = $0 { true } else { false }
                    }
                }
            })
    }
}
