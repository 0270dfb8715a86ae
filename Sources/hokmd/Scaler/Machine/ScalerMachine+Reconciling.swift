import Policy

/// Launches and ends servers until as many run as the last decision asked for.
extension ScalerMachine {
    /// Whether the scaler may launch, drain and end servers now.
    var mayAct: Bool { isActing && policy.mode == .act && inventory.isFresh(at: now, settings) }

    mutating func reconcile() {
        guard mayAct else { return }
        rollBack()
        if let target = engine.state.target {
            let range = launchedRange
            let desired = min(max(target, range.lowerBound), range.upperBound)
            if plannedCount < desired {
                launch(desired - plannedCount)
            } else {
                replacements.removeAll()
            }
            if plannedCount > desired { scaleIn(to: desired) }
        }
        advanceActions()
    }

    // MARK: Launching

    private mutating func launch(_ missing: Int) {
        if let until = engine.state.retryAt, until > now { return }
        // Limits the total, in case instances remain although they were ended.
        let room = 2 * policy.limits.max - state.instances.count
        for _ in 0..<max(min(missing, room), 0) {
            state.serial += 1
            let id = InstanceID(serial: state.serial, prefix: settings.namePrefix)
            let reason = replacements.isEmpty ? decisions.reason : replacements.removeFirst()
            insert(Instance(id: id, launchedAt: now, version: launchVersion, reason: reason))
        }
    }

    // MARK: Draining

    private mutating func scaleIn(to desired: Int) {
        // Launches that were not sent to the provisioner yet are dropped first.
        for index in state.instances.indices.reversed() where plannedCount > desired {
            let instance = state.instances[index]
            if instance.phase == .launching, !instance.isRequested { remove(index) }
        }
        let draining = state.instances.count { $0.phase == .draining }
        // Only servers that are seen to serve count here, not those that are starting or merely
        // remembered. A server is drained only when enough others serve.
        let spare = min(servingCount - desired, policy.limits.maxDown - draining)
        guard spare > 0 else { return }
        // A server that the provisioner does not list could not be ended after its drain.
        let ready = state.instances.filter {
            $0.phase == .ready && !isBad($0.version) && inventory.absences[$0.id] == nil
        }
        for instance in drainOrder(among: ready).prefix(spare) {
            guard let index = index(of: instance.id) else { continue }
            enter(index, .draining, decisions.reason)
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
            advanceAction(id, version: instance.version, reason: instance.reason, repeats: nil)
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
