/// What reports show about the basis of a decision.
extension Decision {
    /// The name of the rule, or of the part of the policy, whose proposal won.
    package var rule: String? {
        let largest = outcome.proposals.map(\.desired).max()
        let winner = outcome.proposals.first { $0.desired == largest && $0.source != .stay }
        return switch winner?.source {
        case .rule(let name, _): name
        case .target(let metric): metric
        case .buffer: "buffer"
        case .forecastOut, .forecastIn: "forecast"
        case .fixed: "fixed"
        case .notYet(let rule), .disagrees(let rule): rule
        case .stay, nil: nil
        }
    }

    /// The known metrics: the highest value of all servers for shares and times, and the sum for
    /// others.
    package var figures: [(name: String, value: Double)] {
        let metrics = input.metrics
        var list = [("instances", metrics.serving), ("starting", Double(metrics.starting))]
        for metric in Metric.allCases {
            let isLevel = metric.kind == .share || metric.kind == .time
            if let value = metrics[metric].value(isLevel ? .largest : .sum) {
                list.append((metric.name, value))
            }
        }
        return list
    }
}
