import Policy

extension ScalerMachine {
    /// Evaluates the latest load reports. The active scaler decides on the number of servers; the
    /// others only train their forecast.
    mutating func look() {
        guard now >= nextDecisionAt, let picture else { return }
        nextDecisionAt = now + settings.decideEvery
        let serving = picture.servers.filter { $0.state == .ready }.map(\.name)
        collector.noteServing(serving, at: now)
        var figures = collector.figures(
            serving: serving, starting: startingCount, startTime: state.startTime, at: now,
            staleAfter: policy.guards.missing.staleAfter)
        // A scaler that may not act has launched no server. It reports what it would do if the
        // present servers were its own.
        if policy.mode == .act { (figures.ready, figures.external) = (readyCount, external) }
        if let minute = history.observe(figures, at: now) { effects.append(.keep(minute)) }
        guard leadership == .acting else {
            engine.learn(figures: figures, at: now)
            return
        }
        let decision = engine.decide(figures: figures, at: now)
        latestDecision = decision
        counters.decisions += 1
        let isThere = standing == decision.current
        if decision.target != decision.current || isThere || lastReason.isEmpty {
            lastReason = decision.line
        }
        keep(decision)
    }

    /// Records a decision if it differs from the last recorded one, and otherwise one a minute.
    private mutating func keep(_ decision: Decision) {
        if let last = decisions.last, let recordedAt, now - recordedAt < settings.recordEvery,
            decision.target == decision.current, decision.target == last.target,
            decision.outcome.acts == last.outcome.acts,
            decision.outcome.alerts == last.outcome.alerts,
            decision.outcome.limits.map(\.step) == last.outcome.limits.map(\.step)
        {
            return
        }
        recordedAt = now
        if decisions.count == ScalerLimits.decisionsMax { decisions.removeFirst() }
        decisions.append(decision)
        effects.append(.record(decision))
    }

    // MARK: Report

    package var report: ScalerReport {
        ScalerReport(
            isActing: isActing, acting: actingName, mode: policy.mode, target: engine.state.target,
            instances: state.instances.map { instance in
                ScalerReport.InstanceLine(
                    id: instance.id, state: instance.phase, hasJoined: instance.hasJoined,
                    version: instance.version, since: instance.since,
                    rooms: members[instance.id.name]?.rooms, reason: instance.reason)
            },
            decisions: decisions, raisedAlarms: alarms.raised, counters: counters)
    }
}
