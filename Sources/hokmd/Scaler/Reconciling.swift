import Policy

/// Launches and ends servers until as many run as the last decision asked for.
extension ScalerMachine {
    /// Whether the scaler may launch, drain and end servers now.
    var mayAct: Bool { leadership == .acting && policy.mode == .act && hasFreshList }

    mutating func reconcile() {
        guard mayAct else { return }
        rollBack()
        if let target = engine.state.target {
            let range = launchedRange
            let wanted = min(max(target, range.lowerBound), range.upperBound)
            if standing < wanted { launch(wanted - standing) } else { replacements.removeAll() }
            if standing > wanted { shed(to: wanted) }
        }
        pursueAll()
    }

    // MARK: Launching

    private mutating func launch(_ missing: Int) {
        if let until = engine.state.retryAt, until > now { return }
        // Limits the total, in case instances remain although they were ended.
        let room = 2 * policy.limits.max - state.instances.count
        for _ in 0..<max(min(missing, room), 0) {
            state.serial += 1
            let id = InstanceID(serial: state.serial, prefix: settings.namePrefix)
            let reason = replacements.isEmpty ? lastReason : replacements.removeFirst()
            insert(Instance(id: id, launchedAt: now, version: launchVersion, reason: reason))
        }
    }

    // MARK: Draining

    private mutating func shed(to wanted: Int) {
        // Launches that were not sent to the provisioner yet are dropped first.
        for index in state.instances.indices.reversed() where standing > wanted {
            let instance = state.instances[index]
            if instance.phase == .launching, !instance.isAsked { remove(index) }
        }
        let draining = state.instances.count { $0.phase == .draining }
        // Only servers that are seen to serve count here, not those that are starting or merely
        // remembered. A server is drained only when enough others serve.
        let spare = min(servingCount - wanted, policy.limits.maxDown - draining)
        guard spare > 0 else { return }
        // A server that the provisioner does not list could not be ended after its drain.
        let ready = state.instances.filter {
            $0.phase == .ready && !isBad($0.version) && absences[$0.id] == nil
        }
        for victim in victims(among: ready).prefix(spare) {
            guard let index = index(of: victim.id) else { continue }
            enter(index, .draining, lastReason)
        }
    }

    /// Sorts instances in the order in which to drain them: fewest rooms first, and the newest
    /// first if equal. A server without a load report counts as having the most rooms.
    func victims(among instances: [Instance]) -> [Instance] {
        func rooms(_ instance: Instance) -> Int { members[instance.id.name]?.rooms ?? .max }
        return instances.sorted { one, other in
            let (few, more) = (rooms(one), rooms(other))
            return few != more ? few < more : other.id < one.id
        }
    }

    // MARK: Actions

    private mutating func pursueAll() {
        underWay = works.values.reduce(into: [:]) { counts, work in
            if case .performing = work.stage { counts[work.action.id.kind, default: 0] += 1 }
        }
        for index in state.instances.indices {
            let instance = state.instances[index]
            switch instance.phase {
            case .launching: pursueLaunch(index)
            case .ready, .lost: break
            case .draining:
                // A node that already drains needs no second order. One that does not has not
                // received the first.
                if members[instance.id.name]?.state == .draining { continue }
                pursue(
                    ScalerAction.ID(.drain, instance.id.name), reason: instance.reason,
                    repeats: ScalerLimits.drainHeard)
            case .stopping:
                pursue(
                    ScalerAction.ID(.terminate, instance.id.name), reason: instance.reason,
                    repeats: settings.outcomeWithin, maySend: isSafeToEnd(instance))
            }
        }
    }

    private mutating func pursueLaunch(_ index: Int) {
        let instance = state.instances[index]
        let id = ScalerAction.ID(.launch, instance.id.name)
        // If an earlier scaler launched the instance and it exists, the launch is not repeated.
        let isThere = instance.hasJoined || listing?.has(instance.id) ?? false
        if works[id] != nil || !isThere {
            pursue(id, version: instance.version, reason: instance.reason, repeats: nil)
        }
        if !instance.isAsked, isThere || works[id]?.wasPerformed ?? false {
            state.instances[index].isAsked = true
            state.instances[index].launchedAt = now
        }
    }
}
