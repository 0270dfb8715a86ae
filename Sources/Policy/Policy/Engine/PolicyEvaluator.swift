internal import Core

/// Makes one scaling decision. It collects the proposals and then applies the holds, guards and
/// limits, in the order that the comments of the policy file describe.
///
/// **The largest proposal wins.** The scaler therefore takes the largest step out, and removes
/// instances only as far as all proposals agree. A higher load never leads to fewer instances,
/// because each later step preserves the order of two proposals.
struct PolicyEvaluator {
    private let plan: Plan
    private let input: DecisionInput
    private let outlook: Outlook
    private var state: EngineState
    private var outcome: DecisionOutcome

    private var policy: ScalingPolicy { plan.policy }
    private var now: Moment { input.time }
    /// The number of instances that the decision starts from: the desired number, whether all of
    /// them run yet or not.
    private var current: Int { outcome.current }
    /// How many instances the scaler itself may run.
    private var range: ClosedRange<Int> { outcome.range }

    /// How long changes are delayed. Each kind of policy has its own values.
    private struct Damping {
        var holdUp = Duration.zero
        var holdDown = Duration.zero
        var cooldownUp = Duration.zero
        /// Counted from the last change in either direction.
        var cooldownDown = Duration.zero
    }

    static func evaluate(
        _ plan: Plan, _ input: DecisionInput, _ outlook: Outlook
    ) -> (outcome: DecisionOutcome, state: EngineState) {
        var evaluator = PolicyEvaluator(plan: plan, input: input, outlook: outlook)
        evaluator.run()
        return (evaluator.outcome, evaluator.state)
    }

    private init(plan: Plan, input: DecisionInput, outlook: Outlook) {
        self.plan = plan
        self.input = input
        self.outlook = outlook
        state = input.state
        let range = plan.policy.limits.launched(beside: input.metrics.external)
        let present = input.metrics.ready + input.metrics.starting
        let current = input.state.target ?? min(max(present, range.lowerBound), range.upperBound)
        outcome = DecisionOutcome(current: current, target: current, acts: true)
        outcome.range = range
        outcome.tier = plan.policy.tier
        outcome.bounds = plan.policy.limits
        outcome.size = plan.policy.capacity.size(learned: input.metrics.serverLimit)
        if let cost = plan.policy.cost {
            outcome.budgetPerDay = cost.budgetPerDay
            outcome.leastCostPerDay = Double(range.lowerBound) * cost.blendedPrice * 24
        }
    }

    private mutating func run() {
        // If the clock was set back, a hold ends no later than it would if it began now.
        state.watchedSince = state.watchedSince.map { min($0, now) }
        addCost()
        updateGuards()
        var proposer = PolicyProposer(plan, input, current: current, isWidened: isWidened)
        let damping = damping(of: outlook.step)
        let wanted = proposer.desiredInstances(of: outlook.step)
        // Emergency rules and schedules are not delayed, whatever the policy.
        let urgent = max(proposer.emergencies(), proposer.scheduled(outlook))
        outcome.wanted = wanted
        outcome.urgent = urgent
        outcome.proposals = proposer.proposals
        outcome.rules = proposer.rules.map(\.state)
        state.timers = proposer.timers
        if outcome.rules.contains(where: \.isFutile) { outcome.alerts.append(.emergencyPersists) }
        var desired = hold(wanted, damping)
        desired = cooldown(desired, damping)
        desired = max(desired, urgent)
        desired = guardScaleIn(desired, proposer.coverage)
        desired = bound(desired)
        desired = applyBudget(desired)
        conclude(desired, proposer.rules)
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

    /// Adds the cost since the last decision, at the current price.
    private mutating func addCost() {
        let day = floorDivide(now.milliseconds, 86_400_000)
        if day != state.day {
            state.day = day
            state.spent = 0
        }
        guard let cost = policy.cost, let last = state.lastDecision, last < now else { return }
        // If the scaler was suspended over midnight, only today's part counts.
        let midnight = Moment(milliseconds: day * 86_400_000)
        let hours = (now - max(last, midnight)).inSeconds / 3600
        state.spent += input.metrics.billedHours(in: hours) * cost.blendedPrice
    }

    private mutating func conclude(_ desired: Int, _ rules: [(number: Int, state: RuleState)]) {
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
        for (number, rule) in rules {
            guard let wants = rule.wants, (wants > current) == isOut else { continue }
            state.timers[number] = .init(since: now, fired: now, value: rule.left)
        }
    }

    private mutating func limit(
        _ step: Limitation.Step, _ from: Int, _ to: Int, until: Moment? = nil
    ) {
        guard from != to else { return }
        outcome.limits.append(Limitation(step: step, from: from, to: to, until: until))
    }

    // MARK: Hold and cooldown

    /// Applies the hold times. Instances are removed only if fewer were enough during the whole
    /// hold time, and added only if more were needed during all of it.
    private mutating func hold(_ desired: Int, _ damping: Damping) -> Int {
        let keepDown = damping.holdDown * 2
        state.highs.add(Double(desired), at: now, keep: keepDown) { $0 >= $1 }
        state.lows.add(Double(desired), at: now, keep: damping.holdUp) { $0 <= $1 }
        let watched = now - (state.watchedSince ?? now)
        if desired < current {
            let span = widened(damping.holdDown)
            let most = Int(state.highs.first(within: span, of: now) ?? Double(desired))
            let held = watched < span ? current : min(max(most, desired), current)
            // The hold time starts again whenever this many instances are needed.
            let last = state.highs.entries.last { Int($0.value) >= held }?.at
            limit(.hold, desired, held, until: holdEnd(last, span))
            return held
        }
        if desired > current, damping.holdUp > .zero {
            let least = Int(state.lows.first(within: damping.holdUp, of: now) ?? Double(desired))
            let held = watched < damping.holdUp ? current : max(min(least, desired), current)
            let last = state.lows.entries.last { Int($0.value) <= held }?.at
            limit(.hold, desired, held, until: holdEnd(last, damping.holdUp))
            return held
        }
        return desired
    }

    /// - Parameter last: the last time at which the change was not justified.
    private func holdEnd(_ last: Moment?, _ span: Duration) -> Moment {
        ([last, state.watchedSince].compactMap { $0 }.max() ?? now) + span
    }

    private mutating func cooldown(_ desired: Int, _ damping: Damping) -> Int {
        guard desired != current else { return desired }
        let changes = [state.lastOut, state.lastIn].compactMap { $0 }.filter { $0 <= now }
        guard let last = changes.max() else { return desired }
        let span = desired > current ? damping.cooldownUp : widened(damping.cooldownDown)
        // With several steps down, each waits only for the last scale-out. The hold has already
        // covered the steps between.
        let begin = desired < current && damping.cooldownUp == .zero ? state.lastOut : last
        guard let begin, begin <= now, now - begin < span else { return desired }
        limit(.cooldown, desired, current, until: begin + span)
        return current
    }

    private func widened(_ span: Duration) -> Duration { isWidened ? span * 2 : span }

    // MARK: Guards

    private var isWidened: Bool { isFlapping && policy.guards.flap?.reaction == .widen }

    private var isFlapping: Bool {
        guard let flap = policy.guards.flap else { return false }
        return state.reversals.count { now - $0 <= flap.per && $0 <= now } >= flap.budget
    }

    /// Updates the data of the flap guard and the collapse guard.
    private mutating func updateGuards() {
        let now = now
        if let flap = policy.guards.flap {
            state.reversals.removeAll { now - $0 > flap.per || $0 > now }
        } else {
            state.reversals.removeAll()
        }
        state.watch(
            players: input.metrics[.players].value(.sum), at: now, by: policy.guards.collapse)
    }

    private mutating func guardScaleIn(_ desired: Int, _ coverage: Coverage) -> Int {
        if coverage == .insufficient { outcome.alerts.append(.metricsMissing) }
        if isFlapping { outcome.alerts.append(.flapping) }
        if state.frozenUntil != nil { outcome.alerts.append(.collapsed) }
        guard desired < current else { return desired }
        if coverage != .complete {
            limit(.missingMetrics, desired, current)
            return current
        }
        if let until = state.frozenUntil {
            limit(.collapse, desired, current, until: until)
            return current
        }
        if isFlapping, policy.guards.flap?.reaction == .freeze {
            limit(.flap, desired, current)
            return current
        }
        return desired
    }

    // MARK: Bounds

    private mutating func bound(_ desired: Int) -> Int {
        let limits = policy.limits
        let range = range
        var bounded = min(desired, current + limits.maxUp)
        limit(.maxUp, desired, bounded)
        let floor = current - limits.maxDown
        limit(.maxDown, bounded, max(bounded, floor))
        bounded = max(bounded, floor)
        if bounded > range.upperBound {
            // After the maximum was lowered, a hold alone can exceed it. No server is missing then.
            if max(outcome.wanted, outcome.urgent) > range.upperBound {
                outcome.alerts.append(.atMaximum)
            }
            limit(.max, bounded, range.upperBound)
            bounded = range.upperBound
        }
        limit(.min, bounded, max(bounded, range.lowerBound))
        return max(bounded, range.lowerBound)
    }

    private mutating func applyBudget(_ desired: Int) -> Int {
        guard let cost = policy.cost, let budget = cost.budgetPerDay else { return desired }
        let least = range.lowerBound
        if outcome.leastCostPerDay > budget { outcome.alerts.append(.budgetBelowMinimum) }
        let left = budget - state.spent
        if left <= 0 { outcome.alerts.append(.overBudget) }
        var affordable = desired
        switch cost.onBudget {
        case .alert: break
        case .hold:
            // More servers than the target are ready while their billing step is paid for.
            if left <= 0 { affordable = min(desired, max(current, input.metrics.ready, least)) }
        case .cap:
            let midnight = Moment(milliseconds: (state.day + 1) * 86_400_000)
            let hours = max((midnight - now).inSeconds / 3600, 1.0 / 60)
            if cost.blendedPrice > 0 {
                let most = max(left, 0) / (hours * cost.blendedPrice)
                let cap = Int(min(most, Double(PolicyLimits.instancesMax)))
                // A reduction for cost reasons uses the same step size as any other.
                affordable = min(desired, max(cap, least, current - policy.limits.maxDown))
            }
        }
        limit(.budget, desired, affordable)
        return affordable
    }
}
