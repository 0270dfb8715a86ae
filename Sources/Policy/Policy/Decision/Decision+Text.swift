extension Decision {
    /// The decision and its figures for operators, followed by everything else that needs attention:
    /// `servers 3 → 4: 104 players + 21 spare, 40 a server`. Each number of servers counts all of them.
    package var line: String {
        let covered = outcome.limits.last?.step.alert
        var remarks = outcome.alerts.filter { $0 != covered }.map { text(of: $0) }
        if !input.links.isEmpty {
            remarks.append("The chain is at \(input.links.joined(separator: ", ")).")
        }
        let change = target == current ? "" : "\(current + others) → "
        let head = "servers \(change)\(target + others)\(outcome.acts ? "" : " (not carried out)")"
        return "\(head): \(reason)" + (remarks.isEmpty ? "" : ". " + remarks.joined(separator: " "))
    }

    /// The largest proposal. Among equal ones, the first that has a reason.
    var winner: Proposal? {
        let largest = outcome.proposals.map(\.desired).max()
        let winners = outcome.proposals.filter { $0.desired == largest }
        return winners.first { $0.source != .stay } ?? winners.first
    }

    private var reason: String {
        guard let winner, let basis = basis(of: winner) else {
            let players = input.metrics[.players].value(.sum)
            let load = players.map { counted($0, "player") } ?? "no server reports its players"
            let isLeast = target == outcome.range.lowerBound && target > 0
            return load + (isLeast ? "; limits.min is \(limit(outcome.bounds.min))" : "")
        }
        guard let step = outcome.limits.last, target != winner.desired else { return basis }
        return "\(basis); needs \(winner.desired + others), \(obstacle(step))"
    }

    private func basis(of proposal: Proposal) -> String? {
        if proposal.source == .fixed { return "fixed at \(limit(Int(proposal.bound ?? 0)))" }
        guard let load = proposal.load else { return proposal.text }
        let size = outcome.size
        return "\(load), \(number(size.players.rounded(.down))) a server"
            + (size.survivesFailure ? " + 1 server in reserve" : "")
    }

    private func obstacle(_ step: Limitation) -> String {
        let until = step.until.map { " until \($0.clock)" } ?? ""
        let bounds = outcome.bounds
        return switch step.step {
        case .hold: "if that lasts\(until)"
        case .cooldown: "but the last change is too recent\(until)"
        case .maxUp: "but limits.maxUp is \(bounds.maxUp)"
        case .maxDown: "but limits.maxDown is \(bounds.maxDown)"
        case .min: "but limits.min is \(limit(bounds.min))"
        case .max: "but limits.max is \(limit(bounds.max))"
        case .budget: "but the day's budget is \(number(outcome.budgetPerDay ?? 0))"
        case .missingMetrics: "but \(missingMetricsText)"
        case .collapse: "but \(collapse), so the servers stay\(until)"
        case .flap:
            "but the number has changed direction \(input.state.reversals.count) times lately"
        case .mode: "but the mode is off"
        }
    }
}
