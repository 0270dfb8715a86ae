extension PolicyEvaluator {
    // MARK: Hold and cooldown

    /// Applies the hold times. Instances are removed only if fewer were enough during the whole
    /// hold time, and added only if more were needed during all of it.
    mutating func hold(_ desired: Int, _ damping: Damping) -> Int {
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

    mutating func cooldown(_ desired: Int, _ damping: Damping) -> Int {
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

    private func widened(_ span: Duration) -> Duration {
        isFlapping && policy.guards.flap?.reaction == .widen ? span * 2 : span
    }

    // MARK: Guards

    var isFlapping: Bool {
        guard let flap = policy.guards.flap else { return false }
        return state.reversals.count { now - $0 <= flap.per && $0 <= now } >= flap.budget
    }

    /// Updates the data of the flap guard and the collapse guard.
    mutating func updateGuards() {
        let now = now
        if let flap = policy.guards.flap {
            state.reversals.removeAll { now - $0 > flap.per || $0 > now }
        } else {
            state.reversals.removeAll()
        }
        state.watch(
            players: input.metrics[.players].value(.sum), at: now, by: policy.guards.collapse)
    }

    mutating func guardScaleIn(_ desired: Int, _ coverage: Coverage) -> Int {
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

    mutating func guardScaleOut(_ desired: Int) -> Int {
        if state.failures >= 3 { outcome.alerts.append(.launchesFail) }
        guard desired > current, let until = state.retryAt, until > now else { return desired }
        limit(.failedAction, desired, current, until: until)
        return current
    }

    // MARK: Bounds

    mutating func bound(_ desired: Int) -> Int {
        let (limits, range) = (policy.limits, range)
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

    mutating func applyBudget(_ desired: Int) -> Int {
        guard let cost = policy.cost, let budget = cost.budgetPerDay else { return desired }
        let least = range.lowerBound
        if Double(least) * cost.blendedPrice * 24 > budget {
            outcome.alerts.append(.budgetBelowMinimum)
        }
        let left = budget - state.spent
        if left <= 0 { outcome.alerts.append(.overBudget) }
        var affordable = desired
        switch cost.onBudget {
        case .alert: break
        case .hold: if left <= 0 { affordable = min(desired, max(current, least)) }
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
