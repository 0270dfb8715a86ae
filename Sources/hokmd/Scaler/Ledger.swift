import Policy

/// Tracks the phase of each launched server, from what the cluster and the provisioner's lists
/// show.
extension ScalerMachine {
    func index(of id: InstanceID) -> Int? {
        state.instances.firstIndex { $0.id == id }
    }

    mutating func insert(_ instance: Instance) {
        let place = state.instances.firstIndex { instance.id < $0.id } ?? state.instances.count
        state.instances.insert(instance, at: place)
        isDirty = true
    }

    /// Moves an instance to another phase, and ends the actions of the former phase.
    mutating func enter(_ index: Int, _ phase: Instance.Phase, _ reason: String) {
        let id = state.instances[index].id
        concludePhase(of: id, reason)
        absences[id] = nil
        refusals[id] = nil
        state.instances[index].enter(phase, at: now, reason)
        isDirty = true
    }

    mutating func remove(_ index: Int) {
        let name = state.instances[index].id.name
        enter(index, .stopping, "gone")
        weights[name] = nil
        everListed.remove(InstanceID(name))
        state.instances.remove(at: index)
    }

    /// Removes a serving server from the ledger that the provisioner does not list, for instance
    /// after the scaler was restored in another state directory. The provisioner could not end it,
    /// so it must not be drained either.
    private mutating func release(_ index: Int) {
        let id = state.instances[index].id
        remove(index)
        engine.takeOver(-1)
        effects.append(.release(id))
    }

    /// Updates all instances, from the last to the first because some are removed.
    mutating func observe() {
        for index in state.instances.indices.reversed() {
            let member = members[state.instances[index].id.name]
            if let member { noteMember(member, at: index) }
            switch state.instances[index].phase {
            case .launching: observeLaunching(index, member)
            case .ready: observeReady(index, member)
            case .lost: observeLost(index, member)
            case .draining: observeDraining(index, member)
            case .stopping: observeStopping(index, member)
            }
        }
    }

    private mutating func noteMember(_ member: ClusterState.Server, at index: Int) {
        let before = state.instances[index]
        state.instances[index].hasJoined = true
        if member.isInView { state.instances[index].wasInView = true }
        if !member.version.isEmpty { state.instances[index].version = member.version }
        if state.instances[index] != before { isDirty = true }
    }

    private mutating func observeLaunching(_ index: Int, _ member: ClusterState.Server?) {
        let instance = state.instances[index]
        if member?.state == .ready { return becomeReady(index) }
        if member?.state == .draining {
            return leaveByItself(index, .draining, "drained before it was ready")
        }
        if let reason = refusals[instance.id] { return fail(index, reason) }
        // The time that the audit log takes does not count against the instance.
        guard instance.isAsked else { return }
        if member?.state == .left || member?.state == .failed {
            fail(index, "it went before it was ready")
        } else if absences[instance.id, default: 0] >= 2, member == nil {
            fail(index, "it ended before it was ready")
        } else if now - instance.launchedAt >= policy.guards.failed.readyWithin,
            member != nil || !isMeeting
        {
            fail(index, "not ready within \(Int(policy.guards.failed.readyWithin.inSeconds)) s")
        }
    }

    /// Whether there may be members that this scaler does not know yet, because it has only just
    /// become active.
    private var isMeeting: Bool {
        actingSince.map { now - $0 < settings.meetWithin } ?? true
    }

    private mutating func becomeReady(_ index: Int) {
        let instance = state.instances[index]
        noteVersionReady(instance.version)
        enter(index, .ready, instance.isOrphan ? "found at the provisioner" : "ready")
        guard !instance.isOrphan else { return }
        guard !isBad(instance.version) else {
            // The server will be removed, and another launch would bring the same version.
            if !settings.choosesVersion { countFailure(of: instance) }
            return
        }
        engine.launchSucceeded()
        if state.starts.count == ScalerLimits.startsMax { state.starts.removeFirst() }
        state.starts.append(now - instance.launchedAt)
    }

    /// Handles a failed launch: removes the instance and counts the failure.
    mutating func fail(_ index: Int, _ reason: String) {
        let instance = state.instances[index]
        lastFailure = reason
        noteVersionFailed(instance)
        takeBack(index, reason)
        if !instance.isOrphan { countFailure(of: instance) }
    }

    /// Counts a failed launch. Instances that were launched together count as one failure.
    private mutating func countFailure(of instance: Instance) {
        counters.launchesFailed += 1
        guard state.failedAt.map({ instance.launchedAt > $0 }) ?? true else { return }
        engine.launchFailed(present: standing, external: external.withinLimits, at: now)
        state.failedAt = now
    }

    mutating func takeBack(_ index: Int, _ reason: String) {
        let instance = state.instances[index]
        replace(index, "which was taken back: \(reason)")
        let isPresent = members[instance.id.name]?.state.isPresent ?? false
        // An instance that may have served can still run rooms while it is unreachable.
        let isLost = !isPresent && instance.wasInView && absences[instance.id, default: 0] < 2
        enter(
            index, isPresent ? .draining : isLost ? .lost : .stopping, "taken back: \(reason)")
    }

    private mutating func observeReady(_ index: Int, _ member: ClusterState.Server?) {
        let instance = state.instances[index]
        switch member?.state {
        case .ready:
            let lists = Int(settings.returnsWithin / settings.listEvery)
            if absences[instance.id, default: 0] > lists { release(index) }
        case nil where isMeeting && absences[instance.id, default: 0] < 2: break
        case .draining: leaveByItself(index, .draining, "drained by somebody else")
        case .joining, .warming: beginAnew(index)
        case .left:
            counters.replaced += 1
            leaveByItself(index, .lost, "it left")
            nextListAt = min(nextListAt, now)
        case .failed, nil:
            counters.replaced += 1
            replace(index, "which died")
            enter(index, .lost, "it is out of reach")
            nextListAt = min(nextListAt, now)
        }
    }

    private mutating func leaveByItself(_ index: Int, _ phase: Instance.Phase, _ reason: String) {
        replace(index, phase == .lost ? "which left" : "which somebody else drained")
        state.instances[index].leavesByItself = true
        enter(index, phase, reason)
    }

    private mutating func beginAnew(_ index: Int) {
        state.instances[index].launchedAt = now
        enter(index, .launching, "it began anew")
    }

    /// Stores the reason for the next launch: it replaces this instance.
    mutating func replace(_ index: Int, _ why: String) {
        guard policy.mode == .act else { return }
        replacements.append("replaces \(state.instances[index].id), \(why)")
    }

    private mutating func observeLost(_ index: Int, _ member: ClusterState.Server?) {
        let instance = state.instances[index]
        switch member?.state {
        case .ready: enter(index, .ready, "it came back")
        case .draining: enter(index, .draining, "it came back, draining")
        case .joining, .warming: beginAnew(index)
        case .left:
            if absences[instance.id, default: 0] >= 1 {
                remove(index)
            } else if now - instance.since >= settings.returnsWithin {
                enter(index, .stopping, "it left")
            }
        case .failed, nil:
            if absences[instance.id, default: 0] >= 1 {
                remove(index)
            } else if now - instance.since >= settings.lostFor {
                enter(index, .stopping, "out of reach for \(Int(settings.lostFor.inSeconds)) s")
            }
        }
    }

    private mutating func observeDraining(_ index: Int, _ member: ClusterState.Server?) {
        let instance = state.instances[index]
        guard let member, member.state != .failed else {
            // It may be unreachable, with rooms that it still runs together with their successors.
            if absences[instance.id, default: 0] >= 1 {
                remove(index)
            } else if !instance.wasInView || member?.rooms == 0 {
                enter(index, .stopping, instance.reason)
            } else {
                enter(index, .lost, "out of reach while draining")
            }
            return
        }
        if instance.leavesByItself {
            switch member.state {
            case .left: return enter(index, .lost, "it left")
            case .joining, .warming, .ready: return beginAnew(index)
            case .draining, .failed:
                guard now - instance.since >= settings.returnsWithin else { return }
            }
        }
        if member.state == .left || isEmpty(instance, member) {
            state.instances[index].isTold = true
            enter(index, .stopping, instance.reason)
        }
    }

    /// Whether a draining member has no rooms left and has received the order to drain, so that it
    /// accepts no new ones.
    private func isEmpty(_ instance: Instance, _ member: ClusterState.Server) -> Bool {
        guard isSafeToEnd(instance), member.rooms != nil || !instance.wasInView else {
            return false
        }
        if member.state == .draining || instance.isTold { return true }
        switch works[ScalerAction.ID(.drain, instance.id.name)]?.stage {
        case .accepted: return true
        case .performing(let since): return now - since >= ScalerLimits.drainHeard
        default: return false
        }
    }

    private mutating func observeStopping(_ index: Int, _ member: ClusterState.Server?) {
        let instance = state.instances[index]
        if let member, member.state.isPresent {
            let isAsked =
                works[ScalerAction.ID(.terminate, instance.id.name)]?.wasPerformed ?? false
            if !isAsked, !instance.isTold, member.state == .ready {
                return enter(index, .ready, "it came after all")
            }
            // A server that joins while it is being ended has to drain, so that it accepts no
            // rooms.
            let isLate = member.state != .draining && !instance.isTold
            if isLate || !isSafeToEnd(instance) { enter(index, .draining, instance.reason) }
        } else if absences[instance.id, default: 0] >= 1 {
            remove(index)
        }
    }

    /// The last check before an instance is ended: it must have no rooms and must not be in the
    /// view.
    func isSafeToEnd(_ instance: Instance) -> Bool {
        guard let member = members[instance.id.name], member.state.isPresent else { return true }
        return !member.isInView && member.rooms ?? 0 == 0
    }

    // MARK: Counts

    /// The servers that are ready or starting and that are to stay.
    var standing: Int { readyCount + startingCount }

    var readyCount: Int { state.instances.count { $0.phase == .ready && !isBad($0.version) } }

    /// The ready servers that gossip sees now. A scaler that has only just become active may
    /// remember servers that are long gone.
    var servingCount: Int {
        state.instances.count {
            $0.phase == .ready && !isBad($0.version) && members[$0.id.name]?.state == .ready
        }
    }

    var startingCount: Int {
        state.instances.count { $0.phase == .launching && !isBad($0.version) }
    }
}
