import Policy

/// Watches servers with a new version, and rolls back a version whose servers fail. The first
/// version ever seen is trusted, because there is none to go back to.
extension ScalerMachine {
    func isBad(_ version: String?) -> Bool {
        guard let version else { return false }
        return state.versions.contains { $0.version == version && $0.standing == .bad }
    }

    /// The version to launch; nil for the provisioner's default.
    ///
    /// For a while after a rollback it is the last trusted version. Then the default is tried
    /// again, since it may have been fixed. The trusted version is also used after several failed
    /// launches in a row: a server that ends during its start may never report its version.
    var launchVersion: String? {
        let isWarned = state.versions.contains {
            $0.standing == .bad && now - $0.since < ScalerLimits.rollBackFor
        }
        let failsInRow = engine.state.failures >= ScalerLimits.releaseFailures
        guard settings.choosesVersion, isWarned || failsInRow else { return nil }
        return state.versions.last { $0.standing == .trusted }?.version
    }

    private mutating func record(of version: String) -> Int {
        if let index = state.versions.firstIndex(where: { $0.version == version }) { return index }
        if state.versions.count == ScalerLimits.versionsMax {
            let running = Set(state.instances.compactMap(\.version))
            let last = state.versions.last { $0.standing == .trusted }?.version
            let oldest = state.versions.firstIndex {
                !running.contains($0.version) && $0.version != last
            }
            state.versions.remove(at: oldest ?? 0)
        }
        state.versions.append(
            VersionRecord(
                version: version, standing: state.versions.isEmpty ? .trusted : .watched, since: now
            ))
        isDirty = true
        return state.versions.count - 1
    }

    mutating func noteVersionReady(_ version: String?) {
        guard let version, !version.isEmpty else { return }
        let index = record(of: version)
        state.versions[index].successes += 1
        if state.versions[index].readySince == nil { state.versions[index].readySince = now }
    }

    mutating func noteVersionFailed(_ instance: Instance) {
        guard let version = instance.version, !version.isEmpty, !instance.isOrphan else { return }
        state.versions[record(of: version)].failures += 1
    }

    /// Decides for each watched version whether it is trusted or given up.
    mutating func judgeVersions() {
        guard let guarding = policy.guards.release else { return }
        for index in state.versions.indices where state.versions[index].standing == .watched {
            let trial = state.versions[index]
            if trial.failures >= ScalerLimits.releaseFailures, trial.failures > trial.successes {
                giveUp(index, "\(trial.failures) of its servers did not become ready")
                continue
            }
            guard let readySince = trial.readySince else { continue }
            let (rate, usual) = (errorRate(of: trial.version), trustedErrorRate)
            if let rate, rate > guarding.errorsMax, rate > 2 * (usual ?? 0) {
                let since = trial.erringSince ?? now
                state.versions[index].erringSince = since
                if now - since >= ScalerLimits.releaseErrorsFor {
                    giveUp(index, "\(Int((min(rate, 1) * 100).rounded())) % of its requests fail")
                }
                continue
            }
            if rate != nil { state.versions[index].erringSince = nil }
            if now - readySince >= guarding.watch {
                state.versions[index].standing = .trusted
                state.versions[index].since = now
                isDirty = true
            }
        }
    }

    private mutating func giveUp(_ index: Int, _ reason: String) {
        counters.rollBacks += 1
        state.versions[index].standing = .bad
        state.versions[index].since = now
        state.versions[index].reason = reason
        isDirty = true
        let version = state.versions[index].version
        for (place, instance) in state.instances.enumerated() where instance.version == version {
            guard instance.phase == .ready || instance.phase == .launching else { continue }
            replace(place, "whose version \(version) was rolled back")
        }
        // The failures of the bad version must not delay launches of the former one.
        if settings.choosesVersion { engine.launchSucceeded() }
    }

    private func errorRate(of version: String) -> Double? {
        errorRate(of: state.instances.filter { $0.phase == .ready && $0.version == version })
    }

    private var trustedErrorRate: Double? {
        let trusted = Set(state.versions.filter { $0.standing == .trusted }.map(\.version))
        return errorRate(
            of: state.instances.filter {
                $0.phase == .ready && $0.version.map(trusted.contains) ?? false
            })
    }

    /// The share of failed requests; nil if there are too few requests to judge.
    private func errorRate(of instances: [Instance]) -> Double? {
        guard !instances.isEmpty else { return nil }
        let figures = collector.figures(
            serving: instances.map(\.id.name), starting: 0, startTime: nil, at: now,
            staleAfter: policy.guards.missing.staleAfter)
        guard let errors = figures[.errors].value(.rate),
            let requests = figures[.requests].value(.rate),
            requests >= ScalerLimits.releaseRequestsMin
        else { return nil }
        return errors / requests
    }

    // MARK: Roll-back

    /// Moves players away from bad versions. Their servers get no new rooms while other servers are
    /// ready, and are drained as their replacements become ready, so that enough servers remain.
    mutating func rollBack() {
        for version in state.versions where version.standing == .bad {
            let id = ScalerAction.ID(.rollBack, version.version)
            pursue(id, reason: version.reason, repeats: nil)
            guard case .accepted = works[id]?.stage else { continue }
            let bad = state.instances.filter { $0.version == version.version }
            if let index = state.versions.firstIndex(of: version),
                bad.contains(where: { $0.launchedAt > version.since })
            {
                // The provisioner still launches the bad version, so the time for which the former
                // one is used starts again.
                state.versions[index].since = now
            }
            for instance in bad where instance.phase == .launching {
                guard let index = index(of: instance.id) else { continue }
                let reason = "version \(version.version) was rolled back"
                // If the former version can't be requested, the next launch may bring the bad one
                // again. So this one counts as a failure.
                if settings.choosesVersion { takeBack(index, reason) } else { fail(index, reason) }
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
            for victim in victims(among: serving).prefix(spare) {
                guard let index = index(of: victim.id) else { continue }
                enter(
                    index, .draining,
                    "version \(version.version) was rolled back: \(version.reason)")
            }
        }
    }

    private mutating func weigh(_ id: InstanceID, _ weight: UInt32) {
        guard weights[id.name] ?? 1 != weight else { return }
        weights[id.name] = weight
        effects.append(.weigh(node: id.name, weight: weight))
    }
}

extension VersionRecord {
    mutating func mapTimes(_ map: (Moment) -> Moment) {
        since = map(since)
        readySince = readySince.map(map)
        erringSince = erringSince.map(map)
    }
}
