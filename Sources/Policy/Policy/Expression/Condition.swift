/// A comparison of two expressions, which determines when a rule applies.
package struct Condition: Hashable, Sendable {
    package enum Comparison: String, Sendable {
        case above = ">"
        case below = "<"
        case atLeast = ">="
        case atMost = "<="
    }

    package let left: Expression
    package let comparison: Comparison
    package let right: Expression
    /// The text from the policy file.
    package let text: String

    /// Whether the condition holds for large values of the left side.
    var isUpward: Bool { comparison == .above || comparison == .atLeast }

    func compare(_ left: Double, _ right: Double) -> Bool {
        switch comparison {
        case .above: left > right
        case .below: left < right
        case .atLeast: left >= right
        case .atMost: left <= right
        }
    }
}

// Evaluates a rule's condition with invented metrics, to test the rule.
extension Condition {
    /// Whether the condition holds; `nil` if it needs a metric that is missing.
    package func holds(for metrics: ClusterMetrics, capacity: Capacity) -> Bool? {
        let context = EvaluationContext(
            metrics: metrics, startTimeSeconds: capacity.startTime(learned: nil).inSeconds,
            quorum: 0,
            capacity: capacity.size(learned: nil).players)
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
