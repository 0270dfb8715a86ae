internal import Core
internal import Policy

/// The policy's guard `badRelease`: watches servers with a new version, and rolls back a version
/// whose servers fail. It MUST NOT be called during a rollout, which compares the versions itself.
enum ReleaseGuard {
    /// Decides for each watched version whether it is trusted or given up.
    static func evaluate(
        _ planner: Planner, _ roster: inout Roster, _ context: inout ScalerContext
    ) {
        let policy = planner.engine.policy
        let now = context.now
        guard let limits = policy.guards.release else { return }
        for (index, var record) in roster.versions.records.enumerated()
        where record.standing == .watched {
            let version = record.version
            let own = roster.ready.filter { $0.version == version }
            let trusted = roster.ready.filter { roster.versions.has($0.version, .trusted) }
            record.evaluate(
                errorRate: errorRate(of: own, planner, at: now),
                usual: errorRate(of: trusted, planner, at: now), by: limits, at: now)
            roster.versions.records[index] = record
            if record.standing != .watched { context.mustShare = true }
            guard record.standing == .bad else { continue }
            context.counters[.rollBacks] += 1
            let why = "whose version \(version) was rolled back"
            for instance in roster.instances where instance.version == version && instance.isPlanned
            {
                roster.planReplacement(of: instance.id, why, policy)
            }
            // The failures of the bad version must not delay launches of the former one.
            if context.settings.choosesVersion { roster.backoff.countSuccess() }
        }
    }

    /// The share of failed requests; nil if there are too few requests to judge.
    private static func errorRate(of servers: [Instance], _ planner: Planner, at now: Moment)
        -> Double?
    {
        guard !servers.isEmpty else { return nil }
        let metrics = planner.collector.metrics(
            serving: servers.map(\.id.name), starting: 0, startTime: nil, at: now,
            staleAfter: planner.engine.policy.guards.missing.staleAfter)
        guard let errors = metrics[.errors].value(.rate),
            let requests = metrics[.requests].value(.rate),
            requests >= ScalerLimits.releaseRequestsMin
        else { return nil }
        return errors / requests
    }

    /// Moves players away from bad versions. Their servers get no new rooms while other servers are
    /// ready, and are drained as their replacements become ready, so that enough servers remain.
    static func rollBack(
        _ planner: Planner, _ roster: inout Roster, _ context: inout ScalerContext
    ) {
        for (index, record) in roster.versions.records.enumerated() where record.standing == .bad {
            guard roster.auditRollBack(of: record, &context) else { continue }
            let goal = Goal(planner.engine, roster, isRollingOut: false, context)
            let bad = roster.instances.filter { $0.version == record.version }
            // If the provisioner still launches the bad version, the time for which the former one
            // is used starts again.
            if bad.contains(where: { $0.launchedAt > record.since }) {
                roster.versions.records[index].since = context.now
            }
            let reason = "version \(record.version) was rolled back"
            for instance in bad where instance.phase == .launching {
                if context.settings.choosesVersion {
                    roster.cancelLaunch(instance, reason, goal.policy, &context)
                    continue
                }
                // If the former version can't be requested, the next launch may bring the bad one
                // again. So this one counts as a failure.
                roster.failLaunch(instance, reason, goal.policy, nil, &context)
                if !instance.isOrphan { roster.countFailure(of: instance, goal.policy, &context) }
            }
            let serving = bad.filter { $0.phase == .ready }
            let hasOthers = roster.members.values.contains {
                $0.state == .ready && !goal.isBad($0.version)
            }
            for instance in serving { roster.weigh(instance.id, hasOthers ? 0 : 1, &context) }
            let target = planner.engine.state.target ?? goal.range.lowerBound
            let spare = goal.count(roster).serving + serving.count - target
            roster.drain(
                spare, among: serving, "\(reason): \(record.reason)", goal.policy, &context)
        }
    }
}
