extension Decision {
    /// Describes the decision and its main reason for operators, followed by everything else that
    /// needs attention.
    package var line: String {
        ([DecisionText(self).sentence] + remarks).joined(separator: " ")
    }

    /// The alerts that the main reason does not cover, one sentence each.
    private var remarks: [String] {
        let covered = outcome.limits.last?.step.alert
        var remarks = outcome.alerts.filter { $0 != covered }.map { text(of: $0) }
        if !input.links.isEmpty {
            remarks.append("The chain is at \(input.links.joined(separator: ", ")).")
        }
        if !outcome.acts { remarks.append("Nothing is carried out in this mode.") }
        return remarks
    }
}

/// Describes a decision in one sentence: "Keeping 2 servers: they are enough for 60 players."
struct DecisionText {
    private let decision: Decision
    private let winner: Proposal?

    private var outcome: DecisionOutcome { decision.outcome }
    private var target: Int { decision.target }
    private var external: ExternalServers { decision.input.metrics.external }

    init(_ decision: Decision) {
        self.decision = decision
        // The largest proposal wins. Among equal ones, the first that changes something gives the
        // reason.
        let largest = decision.outcome.proposals.map(\.desired).max()
        let winners = decision.outcome.proposals.filter { $0.desired == largest }
        winner = winners.first { $0.source != .stay } ?? winners.first
    }

    var sentence: String { "\(headline): \(reason)." }

    private var headline: String {
        let change = target - decision.current
        if change > 0 {
            return "\(outcome.acts ? "Adding" : "Would add") \(servers(change)), \(target) in all"
        }
        if change < 0 {
            return "\(outcome.acts ? "Removing" : "Would remove") \(servers(-change)), "
                + "\(target) left"
        }
        guard target > 0 else { return "Launching no server" }
        // Some of the desired servers may have died or were never launched.
        let missing = outcome.acts ? decision.missing : 0
        if missing == target { return "Launching \(servers(target))" }
        return missing > 0
            ? "Launching \(missing) of \(servers(target))" : "Keeping \(servers(target))"
    }

    // MARK: The reason

    private var reason: String {
        guard let winner else { return nothing }
        let least = outcome.range.lowerBound
        let isOff = outcome.limits.last?.step == .mode
        if !isOff, target == least, least > 0, winner.desired < least || winner.source == .stay {
            let minimum =
                external.withinLimits > 0
                ? "with \(others(external.withinLimits)) that is the policy's minimum"
                : "that is the policy's minimum"
            return winner.desired < least ? "\(minimum), though \(request(of: winner))" : minimum
        }
        if let limit = outcome.limits.last, target != winner.desired {
            return text(of: limit, winner)
        }
        return winner.load == nil ? request(of: winner) : following(winner)
    }

    /// The reason if the number of servers is exactly what the load needs.
    private func following(_ proposal: Proposal) -> String {
        let load = proposal.load ?? ""
        if target > decision.current { return "\(load) need \(target)\(beside)" }
        if target == 0 { return "\(others(external.count)) are enough for \(load)" }
        return external.count > 0
            ? "with \(others(external.count)) they are enough for \(load)"
            : "they are enough for \(load)"
    }

    /// Describes what a proposal asks for if the decision differs from it.
    private func request(of proposal: Proposal) -> String {
        guard let load = proposal.load else { return proposal.text ?? nothing }
        if proposal.desired > target { return "\(load) need \(proposal.desired)\(beside)" }
        return proposal.desired > 0
            ? "\(proposal.desired)\(beside) would be enough for \(load)"
            : "\(external.count > 0 ? others(external.count) : "none") would be enough for \(load)"
    }

    private var nothing: String {
        guard let players = decision.input.metrics[.players].value(.sum) else {
            return "no server reports how many players there are"
        }
        return "nothing calls for a change at \(counted(players, "player"))"
    }

    private func text(of limit: Limitation, _ winner: Proposal) -> String {
        let request = request(of: winner)
        let until = limit.until.map { " until \($0.clock)" } ?? ""
        switch limit.step {
        case .hold: return "\(request), if that lasts\(until)"
        case .cooldown: return "\(request), but the number changed lately and stays\(until)"
        case .maxUp: return "\(request), and one step adds \(target - decision.current) at most"
        case .maxDown:
            return "\(request), and one step removes \(decision.current - target) at most"
        case .min: return "\(request), but that is the policy's minimum"
        case .max: return "\(request), but the policy allows \(outcome.range.upperBound)\(beside)"
        case .budget:
            let budget = outcome.budgetPerDay.map { " of \(number($0))" } ?? ""
            return "\(request), but the day's budget\(budget) pays for no more"
        case .failedAction:
            let failures = decision.input.state.failures
            let launches = failures == 1 ? "the last launch" : "the last \(failures) launches"
            return "\(request), but \(launches) failed, and none is tried\(until)"
        case .missingMetrics: return "none goes while \(decision.missingMetricsText)"
        case .collapse:
            return "none goes\(until), since \(decision.collapse) and may come back"
        case .flap:
            return "none goes while the number changes direction so often: "
                + "\(decision.input.state.reversals.count) times lately"
        case .mode: return "the policy's mode is off, though \(request)"
        }
    }

    // MARK: Words

    private func servers(_ count: Int) -> String { counted(Double(count), "server") }

    private func others(_ count: Int) -> String { counted(Double(count), "other server") }

    private var beside: String { external.count > 0 ? " beside \(others(external.count))" : "" }
}
