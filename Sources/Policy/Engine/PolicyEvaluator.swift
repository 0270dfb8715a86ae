/// Makes one scaling decision. It collects the proposals and then applies the holds, guards and
/// limits, in the order that the comments of the policy file describe.
///
/// **The largest proposal wins.** The scaler therefore takes the largest step out, and removes
/// instances only as far as all proposals agree. A higher load never leads to fewer instances,
/// because each later step preserves the order of two proposals.
struct PolicyEvaluator {
    let plan: Plan
    let input: DecisionInput
    let step: Plan.Step
    let context: EvaluationContext
    var state: EngineState
    var outcome: DecisionOutcome

    var policy: ScalingPolicy { plan.policy }
    var now: Moment { input.time }
    /// The number of instances that the decision starts from: the desired number, whether all of
    /// them run yet or not.
    var current: Int { outcome.current }
    var external: ExternalServers { input.metrics.external }
    /// How many instances the scaler itself may run.
    var range: ClosedRange<Int> { policy.limits.launched(beside: external.withinLimits) }

    /// How long changes are delayed. Each kind of policy has its own values.
    struct Damping {
        var holdUp = Duration.zero
        var holdDown = Duration.zero
        var cooldownUp = Duration.zero
        /// Counted from the last change in either direction.
        var cooldownDown = Duration.zero
    }

    static func evaluate(
        _ plan: Plan, _ input: DecisionInput, step: Plan.Step
    ) -> (outcome: DecisionOutcome, state: EngineState) {
        var evaluator = PolicyEvaluator(plan: plan, input: input, step: step)
        evaluator.run()
        return (evaluator.outcome, evaluator.state)
    }

    private init(plan: Plan, input: DecisionInput, step: Plan.Step) {
        (self.plan, self.input, self.step, state) = (plan, input, step, input.state)
        let startTime = plan.policy.capacity.startTime(learned: input.metrics.startTime)
        context = EvaluationContext(
            metrics: input.metrics, startTimeSeconds: startTime.inSeconds,
            quorum: plan.policy.guards.missing.quorum)
        let range = plan.policy.limits.launched(beside: input.metrics.external.withinLimits)
        let present = input.metrics.ready + input.metrics.starting
        let current = input.state.target ?? min(max(present, range.lowerBound), range.upperBound)
        outcome = DecisionOutcome(current: current, target: current, acts: true)
        outcome.range = range
        if let cost = plan.policy.cost {
            outcome.budgetPerDay = cost.budgetPerDay
            outcome.leastCostPerDay = Double(range.lowerBound) * cost.blendedPrice * 24
        }
    }

    private mutating func run() {
        clampTimesToNow()
        addCost()
        updateGuards()
        var coverage = Coverage.complete
        let damping = damping(of: step)
        let wanted = desiredInstances(of: step, &coverage)
        // Emergency rules are not delayed, whatever the policy.
        let urgent = emergencies(&coverage)
        (outcome.wanted, outcome.urgent) = (wanted, urgent)
        var desired = hold(wanted, damping)
        desired = cooldown(desired, damping)
        desired = max(desired, urgent)
        desired = guardScaleIn(desired, coverage)
        desired = guardScaleOut(desired)
        desired = bound(desired)
        desired = applyBudget(desired)
        conclude(desired)
    }

    private func damping(of step: Plan.Step) -> Damping {
        switch step {
        case .thresholds(let thresholds, _):
            Damping(cooldownUp: thresholds.cooldownUp, cooldownDown: thresholds.cooldownDown)
        case .target(let target):
            Damping(
                holdUp: target.stabiliseUp, holdDown: target.stabiliseDown,
                cooldownDown: target.stabiliseDown)
        case .buffer(let buffer): Damping(holdDown: buffer.hold, cooldownDown: buffer.hold)
        case .predictive(let predictive, _, _, let fallback):
            input.forecast?.unusableReason == nil
                ? Damping(holdDown: predictive.hold, cooldownDown: predictive.settle)
                : damping(of: fallback)
        case .fixed, .chain: Damping()
        }
    }

    /// If the clock was set back, each wait ends no later than it would if it began now.
    private mutating func clampTimesToNow() {
        state.watchedSince = state.watchedSince.map { min($0, now) }
        state.retryAt = state.retryAt.map { min($0, now + policy.guards.failed.backoffMax) }
    }

    /// Adds the cost since the last decision, at the current price.
    private mutating func addCost() {
        let day = floorDivide(now.milliseconds, 86_400_000)
        if day != state.day { (state.day, state.spent) = (day, 0) }
        guard let cost = policy.cost, let last = state.lastDecision, last < now else { return }
        // If the scaler was suspended over midnight, only today's part counts.
        let midnight = Moment(milliseconds: day * 86_400_000)
        let hours = (now - max(last, midnight)).inSeconds / 3600
        let present = Double(input.metrics.ready + input.metrics.starting)
        state.spent += hours * present * cost.blendedPrice
    }

    private mutating func conclude(_ desired: Int) {
        outcome.target = desired
        state.lastDecision = now
        if state.watchedSince == nil { state.watchedSince = now }
        guard policy.mode == .act else {
            // Nothing is carried out, so no rule has fired, and the next decision starts from the
            // running instances.
            outcome.acts = false
            if policy.mode == .off {
                limit(.mode, desired, current)
                outcome.target = current
            }
            state.target = nil
            return
        }
        state.target = desired
        guard desired != current else { return }
        let isOut = desired > current
        let wasOut: Bool? =
            switch (state.lastOut, state.lastIn) {
            case (let lastOut?, let lastIn?): lastOut > lastIn
            case (nil, nil): nil
            case (let lastOut, nil): lastOut != nil
            case (nil, _): false
            }
        if let wasOut, wasOut != isOut { state.reversals.append(now) }
        if isOut { state.lastOut = now } else { state.lastIn = now }
        for (index, rule) in outcome.rules.enumerated() {
            guard let wants = rule.wants, (wants > current) == isOut else { continue }
            state.timers[ruleNumbers[index]] = .init(since: now, fired: now)
        }
    }

    /// The numbers of the rules in `outcome.rules`.
    var ruleNumbers: [Int] = []

    mutating func limit(_ step: Limitation.Step, _ from: Int, _ to: Int, until: Moment? = nil) {
        guard from != to else { return }
        outcome.limits.append(Limitation(step: step, from: from, to: to, until: until))
    }
}
