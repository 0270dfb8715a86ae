internal import Link
internal import Policy

/// Carries out what `RolloutStep` decides for the running rollout.
extension ScalerMachine {
    var rolloutPolicy: RolloutPolicy { policy.rollout ?? RolloutPolicy() }

    /// Nil unless a rollout runs.
    var rolloutStep: RolloutStep? { state.rollouts.active.map(step) }

    var rolloutStatus: RolloutStatus? {
        guard let rollout = state.rollouts.latest else { return nil }
        let obstacle =
            policy.mode == .act
            ? nil : "The rollout waits: the scaler's mode is \(policy.mode.rawValue)."
        return RolloutStatus(step(of: rollout), obstacle: obstacle)
    }

    private func step(of rollout: Rollout) -> RolloutStep {
        let instances = state.instances.filter { !$0.isRetired }
        func isNew(_ instance: Instance) -> Bool {
            rollout.phase == .completed || rollout.isNew(instance)
        }
        return RolloutStep(
            rollout: rollout, policy: rolloutPolicy,
            desired: desiredCount ?? launchedRange.lowerBound,
            new: ServerSet(instances.filter(isNew), members: members),
            old: ServerSet(instances.filter { !isNew($0) }, members: members),
            comparison: rollout.phase.isActive ? monitor.comparison : VersionComparison(),
            checks: monitor.checks, now: now)
    }

    // MARK: Evidence

    /// - Parameter failure: why the synthetic match failed; nil if it passed.
    package mutating func handleCheck(of server: InstanceID, failure: String?) {
        monitor.checks.finish(server, failure: failure, at: now)
    }

    /// Called once for each decision. Between rollouts it measures the next one's baseline.
    mutating func measureVersions() {
        monitor.ordered = []
        guard let step = rolloutStep else {
            let all = traffic(of: state.instances.filter { $0.phase == .ready })
            return monitor.comparison.add(new: TrafficSample(), old: all.sum, observed: .zero)
        }
        let new = traffic(of: step.new.serving)
        monitor.comparison.add(
            new: new.sum, old: traffic(of: step.old.serving).sum,
            observed: new.isComplete && step.areRolesInEffect ? settings.decideEvery : .zero)
        // The new version can't be the cause of a fault before it has had rooms.
        guard !step.new.serving.isEmpty, step.rollout.share != 0 else { return }
        monitor.comparison.evaluate(
            baseline: step.rollout.baseline, by: step.policy.tolerance,
            interval: settings.decideEvery)
    }

    private func traffic(of servers: [Instance]) -> (sum: TrafficSample, isComplete: Bool) {
        let (seconds, oldest) = (
            settings.decideEvery.inSeconds, now - policy.guards.missing.staleAfter
        )
        let samples = servers.compactMap { server -> TrafficSample? in
            func value(_ metric: Metric) -> Double? {
                collector.value(metric, of: server.id.name, notBefore: oldest)
            }
            guard let rate = value(.requests) else { return nil }
            return TrafficSample(
                requests: rate * seconds, errors: (value(.errors) ?? 0) * seconds,
                weightedSeconds: (value(.responseTime) ?? 0) * rate * seconds)
        }
        return (samples.reduce(TrafficSample(), +), samples.count == servers.count)
    }

    mutating func countCrash(of instance: Instance) {
        guard let rollout = state.rollouts.active, instance.phase == .ready else { return }
        if rollout.isNew(instance) {
            state.rollouts.latest?.losses.newCrashes += 1
        } else {
            state.rollouts.latest?.losses.oldCrashes += 1
        }
    }

    /// Counts a new server that did not become ready.
    mutating func countFailedRolloutLaunch(_ reason: String) {
        output.counters.launchesFailed += 1
        state.rollouts.latest?.losses.newLaunches += 1
        guard let rollout = state.rollouts.active, rollout.phase.movesForward,
            rollout.failure == nil, rollout.losses.newLaunches >= ScalerLimits.releaseFailures
        else { return }
        stop(rollout, "\(rollout.losses.newLaunches) new servers did not start (\(reason))")
    }

    // MARK: Phases

    /// Needs no provisioner, so rooms leave a bad version even while the engine does not answer.
    mutating func advanceRollout() {
        followNamedVersion()
        guard policy.mode == .act else { return }
        if let step = rolloutStep {
            var rollout = step.rollout
            if let failure = step.failure {
                stop(rollout, failure)
            } else if let next = step.nextPhase {
                if next == .starting { rollout.step += 1 }
                if next == .observing, rollout.share != nil { rollout.share = step.stepShare }
                move(rollout, to: next)
            } else if rollout.phase == .checking, !rollout.isPaused, step.areRolesInEffect {
                let due = monitor.checks.begin(among: step.new.serving.map(\.id), at: now)
                output.effects += due.map { .rollout(.check($0)) }
            }
        }
        assignRoles()
    }

    private mutating func stop(_ rollout: Rollout, _ failure: String) {
        var rollout = rollout
        rollout.failure = Instance.bounded(failure)
        guard rolloutPolicy.tolerance.reaction == .pause else {
            return move(rollout, to: .rollingBack)
        }
        rollout.isPaused = true
        publish(rollout)
    }

    mutating func move(_ rollout: Rollout, to phase: Rollout.Phase) {
        var rollout = rollout
        (rollout.phase, rollout.since, rollout.isPaused) = (phase, now, false)
        if phase == .observing { rollout.losses.newLaunches = 0 }
        monitor.comparison.beginStep()
        state.rollouts.version = phase == .completed ? rollout.order.version : rollout.order.from
        if !phase.isActive { end(rollout) }
        publish(rollout)
    }

    private mutating func end(_ rollout: Rollout) {
        let isCompleted = rollout.phase == .completed
        if isCompleted {
            output.counters.rolloutsCompleted += 1
        } else {
            output.counters.rolloutsRolledBack += 1
        }
        for (index, instance) in state.instances.enumerated()
        where rollout.isNew(instance) != isCompleted {
            state.instances[index].isRetired = true
        }
        let running = state.instances.filter { $0.phase == .ready && !$0.isRetired }
        state.versions.restart(
            trusting: running.compactMap(\.version), keepsBad: !isCompleted, at: now)
        // The figures of a bad version must not become the next rollout's baseline.
        if !isCompleted { monitor.discardFindings() }
    }

    mutating func publish(_ rollout: Rollout) {
        state.rollouts.latest = rollout
        output.mustShare = true
        monitor.ordered = []
        if let status = rolloutStatus { output.effects.append(.rollout(.changed(status))) }
    }

    // MARK: Roles

    /// Gossip, the view and the load reports show a new role in any order. In between, a ready server
    /// would seem to have restarted, which counts as a crash, or to drain.
    func allowingForRoleChanges(_ cluster: ClusterState) -> ClusterState {
        guard state.rollouts.latest != nil else { return cluster }
        var result = cluster
        for (place, var server) in cluster.servers.enumerated() where server.isViewAtOdds {
            guard let index = index(of: InstanceID(server.name)),
                state.instances[index].phase == .ready
            else { continue }
            (server.state, server.isInView, server.isRoleInEffect) = (.ready, true, false)
            result.servers[place] = server
        }
        return result
    }

    /// Whether a server must join without taking rooms.
    func startsOnStandby(_ instance: Instance) -> Bool {
        guard let rollout = state.rollouts.active, let share = rollout.share else { return false }
        return rollout.isNew(instance) ? share < 1 : share == 1 && rollout.phase.movesForward
    }

    /// Also runs between rollouts: a server that was launched on standby restarts on standby.
    private mutating func assignRoles() {
        let ready = state.instances.filter { $0.phase == .ready }
        // After its start the scaler may see only one side, which would then get all rooms.
        guard ready.allSatisfy({ members[$0.id.name] != nil }) else { return }
        let roles = rolloutStep.map(RolloutRoles.init)
        for instance in ready {
            let isNew = state.rollouts.active?.isNew(instance) ?? false
            let role = instance.isRetired ? .standby : (isNew ? roles?.new : roles?.old) ?? .active
            guard let member = members[instance.id.name], member.followsRoles,
                member.role ?? .active != role, monitor.ordered.insert(instance.id).inserted
            else { continue }
            output.effects.append(.rollout(.assign(role, to: instance.id)))
        }
    }

    // MARK: Servers

    /// Launches and drains the servers of both versions.
    mutating func reconcile(_ step: RolloutStep) {
        let order = step.rollout.order
        let reason =
            "\(step.rollout.phase.movesForward ? "rollout" : "rollback") of \(order.version)"
        replacements.removeAll()
        launch(step.wantedOld - step.old.planned.count, reason: reason)
        launch(
            min(step.wantedNew - step.new.planned.count, policy.limits.maxUp - step.new.starting),
            reason: reason, for: order)
        for (set, wanted) in [(step.old, step.wantedOld), (step.new, step.wantedNew)] {
            let starting = set.planned.filter { $0.phase == .launching }
            for instance in starting.suffix(max(set.planned.count - wanted, 0)) {
                guard let index = index(of: instance.id) else { continue }
                if instance.isRequested { cancelLaunch(index, reason) } else { remove(index) }
            }
            let spare = min(set.serving.count - wanted, servingCount - step.desired)
            drain(spare, among: set.serving, reason: reason)
        }
    }

    /// Drains servers of a version that a rollout has removed. They were unreachable at its end, or
    /// their launch was late.
    mutating func drainRetired(keeping desired: Int) {
        let retired = state.instances.filter { $0.isRetired && $0.phase == .ready }
        drain(
            servingCount + retired.count - desired, among: retired,
            reason: "a rollout has replaced its version")
    }
}
