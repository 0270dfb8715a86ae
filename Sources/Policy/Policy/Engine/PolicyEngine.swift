package import Core

/// Decides how many server instances should run.
///
/// It is a value type that reads no clock and does no I/O. The caller passes in the metrics, the
/// time and the results of earlier decisions.
package struct PolicyEngine: Sendable {
    private(set) var plan: Plan
    package private(set) var state: EngineState
    private var forecasters: [Forecaster]
    private var latestOutlook: Outlook?

    package var policy: ScalingPolicy { plan.policy }

    package init(_ policy: ScalingPolicy) {
        plan = Plan(policy)
        state = EngineState(ruleCount: plan.rules.count)
        forecasters = plan.predictives.map(Forecaster.init)
    }

    /// An engine for a backtest, which MUST NOT be reloaded. It trains no forecast for a policy
    /// that can't use one.
    package init(replaying policy: ScalingPolicy) {
        self.init(policy)
        switch plan.active {
        case .thresholds, .target, .buffer, .fixed: forecasters = []
        case .predictive, .chain: break
        }
    }

    package mutating func decide(metrics: ClusterMetrics, at now: Moment) -> Decision {
        let outlook = outlook(at: now)
        var forecast: Forecast?
        for (index, level) in observe(metrics, at: now) {
            if case .predictive(_, index, _, _) = outlook.step {
                forecast = forecasters[index].forecast(from: level)
            }
        }
        let input = DecisionInput(
            time: now, metrics: metrics, links: outlook.links, forecast: forecast, state: state)
        let (outcome, after) = PolicyEvaluator.evaluate(plan, input, outlook)
        state = after
        return Decision(input: input, outcome: outcome)
    }

    /// Records metrics without a decision, for example those that another scaler decided on. The
    /// calls must be in the order of time.
    package mutating func learn(metrics: ClusterMetrics, at moment: Moment) {
        _ = observe(metrics, at: moment)
        state.watch(
            players: metrics[.players].value(.sum), at: moment, by: policy.guards.collapse)
    }

    /// Passes the metrics to the forecasters and returns the value for each forecaster whose metric
    /// is known.
    private mutating func observe(
        _ metrics: ClusterMetrics, at now: Moment
    ) -> [(index: Int, level: Double)] {
        let context = plan.context(for: metrics)
        var levels: [(index: Int, level: Double)] = []
        for (index, predictive) in zip(forecasters.indices, plan.predictives) {
            guard let level = predictive.metric.reading(in: context).value, level >= 0 else {
                continue
            }
            forecasters[index].setHorizon(
                out: predictive.leadOut.reading(in: context).value ?? 0,
                in: predictive.leadIn.reading(in: context).value ?? 0)
            forecasters[index].observe(
                level, at: now, isCollapsed: state.isCollapsed(at: now),
                holdTime: policy.guards.collapse?.freezeScaleIn)
            levels.append((index, level))
        }
        return levels
    }

    /// Adjusts the desired number when `external` servers become the scaler's own, or the reverse
    /// if the number is negative. The total number of servers stays the same, so none must be
    /// launched or removed.
    package mutating func adjustTarget(_ external: Int) {
        state.target = state.target.map { max($0 + external, 0) }
    }

    /// Uses a changed policy file. Unchanged rules keep their timers, forecasts of the same metric
    /// keep their history, and recent actions still count.
    package mutating func reload(_ policy: ScalingPolicy) {
        let old = plan
        plan = Plan(policy)
        latestOutlook = nil
        let timers = state.timers
        state.timers = plan.rules.map { rule in
            guard let number = old.rules.firstIndex(where: { $0.isSame(as: rule) }) else {
                return EngineState.RuleTimer()
            }
            return timers[number]
        }
        let before = forecasters
        forecasters = plan.predictives.map { predictive in
            let same = old.predictives.firstIndex { $0.learnsLike(predictive) }
            guard let same else { return Forecaster(predictive) }
            var kept = before[same]
            kept.adopt(predictive)
            return kept
        }
        if old.active != plan.active {
            // The records of another policy must neither delay a change nor allow one.
            state.highs = StabilizationWindow()
            state.lows = StabilizationWindow()
            state.watchedSince = nil
        }
    }

    /// Replaces what this engine's forecasts have learned with what another engine's forecasts have learned.
    package mutating func adoptForecasts(of other: PolicyEngine) {
        var other = other
        other.reload(policy)
        forecasters = other.forecasters
    }

    /// Continues from the state of another scaler. If that scaler's policy had other rules, their
    /// timers are not used.
    package mutating func resume(_ known: EngineState) {
        let timers = state.timers
        state = known
        if known.timers.count != plan.rules.count { state.timers = timers }
    }

    private mutating func outlook(at now: Moment) -> Outlook {
        if let known = latestOutlook, known.isCurrent(at: now) { return known }
        let outlook = Outlook(plan, at: now)
        latestOutlook = outlook
        return outlook
    }
}

extension Predictive {
    /// Whether a forecaster can be reused for the other settings.
    fileprivate func learnsLike(_ other: Predictive) -> Bool {
        id == other.id && metric == other.metric && models == other.models
            && history == other.history
    }
}
