extension Decision {
    /// The policy that made this decision in place of a forecast, and why; nil if none did.
    package func fallback(in policy: ScalingPolicy) -> (name: String, reason: String)? {
        guard let reason = input.forecast?.unusableReason,
            case .predictive(let predictive) = resolve(.named(policy.active), in: policy)
        else { return nil }
        let name =
            switch predictive.fallback {
            case .named(let name): name
            case .thresholds: "thresholds"
            case .target: "target"
            case .buffer: "buffer"
            case .predictive: "predictive"
            case .chain: "chain"
            case .fixed: "fixed"
            }
        switch reason {
        case .shortHistory: return (name, "the forecast has too little history")
        case .errors: return (name, "the errors of the forecast are too large")
        }
    }

    /// Follows references, and the links of chains that were active in this decision.
    private func resolve(_ body: PolicyBody, in policy: ScalingPolicy) -> PolicyBody? {
        let next: PolicyBody?
        switch body {
        case .named(let name): next = policy.policies.first { $0.name == name }?.body
        case .chain(let links): next = links.first { $0.schedule?.contains(time) ?? true }?.body
        case .thresholds, .target, .buffer, .predictive, .fixed: return body
        }
        return next.flatMap { resolve($0, in: policy) }
    }
}
