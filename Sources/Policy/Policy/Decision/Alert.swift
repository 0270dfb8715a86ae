/// A condition that an operator should know about.
package enum Alert: String, CaseIterable, Sendable {
    case overBudget = "the day's budget is spent"
    case budgetBelowMinimum = "the least instances cost more than the budget"
    case flapping = "too many changes of direction"
    case collapsed = "players collapsed"
    case atMaximum = "more is wanted than the maximum"
    case emergencyPersists = "more servers have not ended an emergency"
    case metricsMissing = "figures are missing"
}

extension Limitation.Step {
    /// The alert that the sentence about this step already covers.
    var alert: Alert? {
        switch self {
        case .missingMetrics: .metricsMissing
        case .collapse: .collapsed
        case .flap: .flapping
        case .max: .atMaximum
        case .budget: .overBudget
        case .hold, .cooldown, .maxUp, .maxDown, .min, .mode: nil
        }
    }
}

extension Decision {
    private static let addMachines =
        "Add machines: run `hokmd invite`, or let the scaler launch them with the provisioner `command`."

    /// Returns an alert of this decision as a sentence with its values.
    package func text(of alert: Alert) -> String {
        let budget = number(outcome.budgetPerDay ?? 0)
        switch alert {
        case .overBudget: return "The day's budget of \(budget) is spent."
        case .budgetBelowMinimum:
            return "The policy's minimum costs \(number(outcome.leastCostPerDay)) a day, more than "
                + "the budget of \(budget)."
        case .flapping:
            return "The number of \(noun)s changed direction \(input.state.reversals.count) times "
                + "lately, so the scaler waits longer than usual before it removes one."
        case .collapsed:
            let until = input.state.frozenUntil.map { " until \($0.clock)" } ?? ""
            return "The scaler removes no \(noun)\(until), since \(collapse)."
        case .atMaximum:
            let needed = max(outcome.wanted, outcome.urgent) + others
            return "\(needed) \(noun)s are needed, but \(maximum)."
                + (isMachineFull ? " \(Self.addMachines)" : "")
        case .emergencyPersists:
            let rules = outcome.rules.filter(\.isFutile).map(\.name).joined(separator: ", ")
            return
                "More servers have not helped against \(rules), so the scaler adds no further ones."
        case .metricsMissing: return "The scaler removes no \(noun) while \(missingMetricsText)."
        }
    }

    /// How the budget keeps servers away that are needed, or that it is spent; nil for neither.
    package var shortageOfBudget: String? {
        if outcome.alerts.contains(.overBudget) { return text(of: .overBudget) }
        guard let cut = outcome.limits.last(where: { $0.step == .budget }), cut.from > cut.to else {
            return nil
        }
        return "What is left of the day's budget of \(number(outcome.budgetPerDay ?? 0)) pays for "
            + "\(counted(Double(cut.to + others), "server")) until midnight UTC, and \(cut.from + others) are needed."
    }

    /// A number of the policy file, with the servers that it does not count.
    func limit(_ servers: Int) -> String {
        let combined = others - input.metrics.external.withinLimits
        return "\(servers)" + (combined > 0 ? ", plus \(combined) of mode all" : "")
    }

    /// Explains which metrics are incomplete.
    var missingMetricsText: String {
        let metrics = input.metrics
        guard metrics.serving > 0 else { return "no \(noun) serves" }
        let ordered = [Metric.players] + Metric.allCases.filter { $0 != .players }
        let silent = ordered.first {
            metrics[$0].fresh < metrics[$0].expected - metrics[$0].joining
        }
        guard outcome.alerts.contains(.metricsMissing), let silent else {
            return "\(noun)s that have just joined have not reported yet"
        }
        let summary = metrics[silent]
        guard summary.fresh > 0 else { return "no \(noun) reports '\(silent.name)'" }
        return "only \(summary.fresh) of \(summary.expected) \(noun)s report '\(silent.name)'"
    }

    /// Explains how many players left at once, if that is still known.
    var collapse: String {
        let most = input.state.players.entries.first?.value ?? 0
        guard let count = input.metrics[.players].value(.sum), count < most else {
            return "many players left at once"
        }
        return "the players dropped from \(amount(most)) to \(amount(count)) at once"
    }
}
