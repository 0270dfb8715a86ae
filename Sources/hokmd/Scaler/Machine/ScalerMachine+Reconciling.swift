import Policy

/// Launches and ends servers until as many run as the last decision asked for.
extension ScalerMachine {
    /// Whether the scaler may launch, drain and end servers now.
    var mayAct: Bool { isActing && policy.mode == .act && inventory.isFresh(at: now, settings) }

    mutating func reconcile() {
        guard mayAct else { return }
        if let step = rolloutStep {
            if desiredCount != nil { reconcile(step) }
        } else {
            rollBack()
            if let desired = desiredCount { scale(to: desired) }
        }
        if let desired = desiredCount { drainRetired(keeping: desired) }
        advanceActions()
    }

    private mutating func scale(to desired: Int) {
        if plannedCount < desired {
            launch(desired - plannedCount)
        } else {
            replacements.removeAll()
        }
        if plannedCount > desired { scaleIn(to: desired) }
    }

    // MARK: Launching

    /// - Parameter rollout: the rollout whose new version to launch.
    mutating func launch(_ missing: Int, reason: String? = nil, for rollout: Rollout.Order? = nil) {
        guard missing > 0 else { return }
        if rollout == nil, let until = engine.state.retryAt, until > now { return }
        // Limits the total, in case instances remain although they were ended. A rollout may need
        // a second full set.
        let sets = state.rollouts.active == nil ? 2 : 3
        let room = min(sets * policy.limits.max, ScalerLimits.instancesMax) - state.instances.count
        for _ in 0..<max(min(missing, room), 0) {
            state.serial += 1
            var instance = Instance(
                id: InstanceID(serial: state.serial, prefix: settings.namePrefix), launchedAt: now,
                version: rollout == nil ? launchVersion : nil,
                reason: reason
                    ?? (replacements.isEmpty ? decisions.reason : replacements.removeFirst()))
            if instance.version == nil {
                instance.release = rollout?.version ?? state.rollouts.version
            }
            instance.rollout = rollout?.id
            insert(instance)
        }
    }

    // MARK: Draining

    private mutating func scaleIn(to desired: Int) {
        // Launches that were not sent to the provisioner yet are dropped first.
        for index in state.instances.indices.reversed() where plannedCount > desired {
            let instance = state.instances[index]
            if instance.phase == .launching, !instance.isRequested { remove(index) }
        }
        // Only servers that are seen to serve count here, not those that are starting or merely
        // remembered. A server is drained only when enough others serve.
        let ready = state.instances.filter { $0.phase == .ready && isToStay($0) }
        drain(servingCount - desired, among: ready, reason: decisions.reason)
    }

    /// Drains up to `count` of the servers, as far as `maxDown` allows.
    mutating func drain(_ count: Int, among servers: [Instance], reason: String) {
        let draining = state.instances.count { $0.phase == .draining }
        let spare = min(count, policy.limits.maxDown - draining)
        guard spare > 0 else { return }
        // A server that the provisioner does not list could not be ended after its drain.
        let listed = servers.filter { inventory.absences[$0.id] == nil }
        for instance in drainOrder(among: listed).prefix(spare) {
            guard let index = index(of: instance.id) else { continue }
            enter(index, .draining, reason)
        }
    }

    /// Sorts instances in the order in which to drain them: fewest rooms first, and the newest
    /// first if equal. A server without a load report counts as having the most rooms.
    func drainOrder(among instances: [Instance]) -> [Instance] {
        func rooms(_ instance: Instance) -> Int { members[instance.id.name]?.rooms ?? .max }
        return instances.sorted { one, other in
            let (few, more) = (rooms(one), rooms(other))
            return few != more ? few < more : other.id < one.id
        }
    }

    // MARK: Actions

    /// See `ActionTracker.advance`.
    mutating func advanceAction(
        _ id: ScalerAction.ID, version: String? = nil, reason: String, repeats: Duration?,
        maySend: Bool = true
    ) {
        actions.advance(
            id, version: version, reason: reason, repeats: repeats, maySend: maySend, at: now,
            settings, evidence, &output)
    }

    private mutating func advanceActions() {
        actions.countRunningCalls()
        for index in state.instances.indices {
            let instance = state.instances[index]
            switch instance.phase {
            case .launching: advanceLaunch(index)
            case .ready, .lost: break
            case .draining:
                // A node that already drains needs no second order. One that does not has not
                // received the first.
                if members[instance.id.name]?.state == .draining { continue }
                advanceAction(
                    ScalerAction.ID(.drain, instance.id.name), reason: instance.reason,
                    repeats: ScalerLimits.drainOrderTimeMax)
            case .stopping:
                advanceAction(
                    ScalerAction.ID(.terminate, instance.id.name), reason: instance.reason,
                    repeats: settings.outcomeWithin,
                    maySend: members[instance.id.name]?.isSafeToEnd ?? true)
            }
        }
    }

    private mutating func advanceLaunch(_ index: Int) {
        let instance = state.instances[index]
        let id = ScalerAction.ID(.launch, instance.id.name)
        // If an earlier scaler launched the instance and it exists, the launch is not repeated.
        let exists = instance.hasJoined || inventory.lists(instance.id)
        if actions[id] != nil || !exists {
            advanceAction(
                id, version: instance.release ?? instance.version, reason: instance.reason,
                repeats: nil)
        }
        if !instance.isRequested, exists || actions[id]?.wasPerformed ?? false {
            state.instances[index].isRequested = true
            state.instances[index].launchedAt = now
        }
    }

    mutating func forgetFailedServers() {
        guard policy.mode == .act else { return }
        let names = members.values.filter { server in
            let id = InstanceID(server.name)
            return server.state == .failed && id.serial(prefix: settings.namePrefix) != nil
                && index(of: id) == nil
        }.map(\.name)
        for name in failedServers.update(names, at: now) {
            output.effects.append(.forget(node: name))
        }
    }
}
