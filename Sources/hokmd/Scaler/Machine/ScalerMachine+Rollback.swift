import Policy

/// Watches servers with a new version, and rolls back a version whose servers fail.
extension ScalerMachine {
    /// Always false during a rollout, which compares the versions itself.
    func isBad(_ version: String?) -> Bool {
        state.versions.has(version, .bad) && state.rollouts.active == nil
    }

    /// The version to launch; nil for the provisioner's default.
    ///
    /// For a while after a rollback it is the last trusted version. Then the default is tried
    /// again, since it may have been fixed. The trusted version is also used after several failed
    /// launches in a row: a server that ends during its start may never report its version.
    var launchVersion: String? {
        let hasRolledBack = !state.versions.recentRollBacks(at: now).isEmpty
        let failsInRow =
            engine.state.failures >= ScalerLimits.releaseFailures && state.rollouts.version == nil
        guard settings.choosesVersion, hasRolledBack || failsInRow else { return nil }
        return state.versions.lastTrusted
    }

    /// Decides for each watched version whether it is trusted or given up.
    mutating func evaluateVersions() {
        guard let limits = policy.guards.release, state.rollouts.active == nil else { return }
        for (index, var record) in state.versions.records.enumerated()
        where record.standing == .watched {
            let version = record.version
            record.evaluate(
                errorRate: errorRate { $0 == version },
                usual: errorRate { state.versions.has($0, .trusted) }, by: limits, at: now)
            state.versions.records[index] = record
            if record.standing != .watched { output.mustShare = true }
            if record.standing == .bad { beginRollBack(of: version) }
        }
    }

    private mutating func beginRollBack(of version: String) {
        output.counters.rollBacks += 1
        for (place, instance) in state.instances.enumerated() where instance.version == version {
            guard instance.isPlanned else { continue }
            planReplacement(place, "whose version \(version) was rolled back")
        }
        // The failures of the bad version must not delay launches of the former one.
        if settings.choosesVersion { engine.launchSucceeded() }
    }

    /// The share of failed requests; nil if there are too few requests to judge.
    private func errorRate(ofVersions isIncluded: (String?) -> Bool) -> Double? {
        let instances = state.instances.filter { $0.phase == .ready && isIncluded($0.version) }
        guard !instances.isEmpty else { return nil }
        let metrics = collector.metrics(
            serving: instances.map(\.id.name), starting: 0, startTime: nil, at: now,
            staleAfter: policy.guards.missing.staleAfter)
        guard let errors = metrics[.errors].value(.rate),
            let requests = metrics[.requests].value(.rate),
            requests >= ScalerLimits.releaseRequestsMin
        else { return nil }
        return errors / requests
    }

    // MARK: Roll-back

    /// Moves players away from bad versions. Their servers get no new rooms while other servers are
    /// ready, and are drained as their replacements become ready, so that enough servers remain.
    mutating func rollBack() {
        for version in state.versions.records where version.standing == .bad {
            let id = ScalerAction.ID(.rollBack, version.version)
            advanceAction(id, reason: version.reason, repeats: nil)
            guard case .accepted = actions[id]?.stage else { continue }
            let bad = state.instances.filter { $0.version == version.version }
            if let index = state.versions.records.firstIndex(of: version),
                bad.contains(where: { $0.launchedAt > version.since })
            {
                // The provisioner still launches the bad version, so the time for which the former
                // one is used starts again.
                state.versions.records[index].since = now
            }
            for instance in bad where instance.phase == .launching {
                guard let index = index(of: instance.id) else { continue }
                let reason = "version \(version.version) was rolled back"
                // If the former version can't be requested, the next launch may bring the bad one
                // again. So this one counts as a failure.
                if settings.choosesVersion {
                    cancelLaunch(index, reason)
                } else {
                    failLaunch(index, reason)
                }
            }
            let serving = bad.filter { $0.phase == .ready }
            let hasOthers = members.values.contains { member in
                member.state == .ready && !isBad(member.version)
            }
            for instance in serving { weigh(instance.id, hasOthers ? 0 : 1) }
            let target = engine.state.target ?? launchedRange.lowerBound
            let draining = state.instances.count { $0.phase == .draining }
            let spare = min(
                servingCount + serving.count - target, serving.count,
                policy.limits.maxDown - draining)
            guard spare > 0 else { continue }
            for instance in drainOrder(among: serving).prefix(spare) {
                guard let index = index(of: instance.id) else { continue }
                enter(
                    index, .draining,
                    "version \(version.version) was rolled back: \(version.reason)")
            }
        }
    }

    mutating func weigh(_ id: InstanceID, _ weight: UInt32) {
        guard weights[id.name] ?? 1 != weight else { return }
        weights[id.name] = weight
        output.effects.append(.weigh(node: id.name, weight: weight))
    }
}
