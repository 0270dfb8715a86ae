// Evaluates a rule's condition with invented metrics, to test the rule.
extension Condition {
    /// Whether the condition holds; `nil` if it needs a metric that is missing.
    package func holds(for figures: ClusterMetrics, startTime: Duration) -> Bool? {
        let surroundings = EvaluationContext(
            figures: figures, startTimeSeconds: startTime.inSeconds, quorum: 0)
        guard let left = left.reading(in: surroundings).value,
            let right = right.reading(in: surroundings).value
        else { return nil }
        return compare(left, right)
    }

    /// The metrics that the condition uses.
    package var figures: Set<Metric> {
        Set(
            Metric.allCases.filter { figure in
                [left, right].contains { side in
                    side.contains {
                        if case .figure(figure, _) = $0 { true } else { false }
                    }
                }
            })
    }
}
