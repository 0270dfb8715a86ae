import Link
import Policy

/// Keeps the ledger: the list of launched servers with their phases, `state.instances`.
extension ScalerMachine {
    func index(of id: InstanceID) -> Int? {
        state.instances.firstIndex { $0.id == id }
    }

    mutating func insert(_ instance: Instance) {
        let place = state.instances.firstIndex { instance.id < $0.id } ?? state.instances.count
        state.instances.insert(instance, at: place)
        output.mustShare = true
    }

    /// Moves an instance to another phase, and ends the actions of the former phase.
    mutating func enter(_ index: Int, _ phase: Instance.Phase, _ reason: String) {
        let id = state.instances[index].id
        actions.concludePhase(of: id, reason, evidence, &output)
        inventory.absences[id] = nil
        state.instances[index].enter(phase, at: now, reason)
        output.mustShare = true
    }

    mutating func remove(_ index: Int) {
        let name = state.instances[index].id.name
        enter(index, .stopping, "gone")
        weights[name] = nil
        inventory.everListed.remove(InstanceID(name))
        state.instances.remove(at: index)
    }

    /// Removes a serving server from the ledger that the provisioner does not list, for instance
    /// after the scaler was restored in another state directory. The provisioner could not end it,
    /// so it must not be drained either.
    private mutating func release(_ index: Int) {
        let id = state.instances[index].id
        remove(index)
        engine.adjustTarget(-1)
        output.effects.append(.release(id))
    }

    // MARK: The provisioner's list

    /// Adds listed instances that the ledger lacks, and counts how often an instance of the ledger
    /// was missing.
    mutating func applyNewListing() {
        guard let listing = inventory.consumeNewListing() else { return }
        let known = Set(state.instances.map(\.id))
        let found = listing.instances.values.filter { !known.contains($0.id) }
        for listed in found.sorted(by: { $0.id < $1.id }) { adoptOrphan(listed) }
        for (index, instance) in state.instances.enumerated() {
            if let listed = listing.instances[instance.id] {
                inventory.absences[instance.id] = nil
                // An instance that never joins the cluster can't report its version.
                if instance.version == nil, let version = listed.version {
                    state.instances[index].version = version
                    output.mustShare = true
                }
                if instance.release == nil { state.instances[index].release = listed.version }
            } else if actions.isReflected(instance, in: listing) {
                inventory.absences[instance.id, default: 0] += 1
            }
        }
    }

    private mutating func adoptOrphan(_ listed: ListedInstance) {
        output.counters.orphans += 1
        let member = members[listed.id.name]
        // An instance that was launched long ago may have served, and may still run rooms although
        // it is unreachable.
        let launchedAt = min(listed.launchedAt ?? Moment(milliseconds: 0), now)
        let isYoung = now - launchedAt < policy.guards.failed.readyWithin
        var instance = Instance(
            id: listed.id, launchedAt: isYoung ? launchedAt : now, version: listed.version,
            reason: "found at the provisioner")
        (instance.isOrphan, instance.isRequested, instance.wasInView) = (true, true, !isYoung)
        instance.release = listed.version
        state.rollouts.classify(&instance)
        if member?.state == .ready, !instance.isRetired, state.rollouts.active == nil {
            engine.adjustTarget(1)
        }
        if member?.state == .left {
            instance.enter(.stopping, at: now, "found at the provisioner, and has left")
        } else if member?.state == .failed {
            instance.enter(.lost, at: now, "found at the provisioner, and out of reach")
        }
        insert(instance)
    }

    // MARK: Phases

    /// Updates all instances, from the last to the first because some are removed.
    mutating func updateInstances() {
        let mayLackMembers = leadership.actingSince.map { now - $0 < settings.meetWithin } ?? true
        let readyWithin = policy.guards.failed.readyWithin
        for index in state.instances.indices.reversed() {
            let id = state.instances[index].id
            let member = members[id.name]
            if let member { copyMemberState(member, at: index) }
            let transition = InstanceLifecycle(
                instance: state.instances[index], member: member,
                absences: inventory.absences[id] ?? 0,
                actions: actions, mayLackMembers: mayLackMembers, readyWithin: readyWithin,
                settings: settings, now: now
            ).transition
            if let transition { apply(transition, at: index) }
        }
    }

    private mutating func apply(_ transition: InstanceLifecycle.Transition, at index: Int) {
        switch transition {
        case .enter(let phase, let reason): enter(index, phase, reason)
        case .becameReady: becomeReady(index)
        case .launchFailed(let reason): failLaunch(index, reason)
        case .restarted:
            countCrash(of: state.instances[index])
            state.instances[index].launchedAt = now
            enter(index, .launching, "it began anew")
        case .drainedExternally(let reason):
            planReplacement(index, "which somebody else drained")
            state.instances[index].leavesByItself = true
            enter(index, .draining, reason)
        case .left:
            planReplacement(index, "which left")
            state.instances[index].leavesByItself = true
            lose(index, "it left")
        case .died:
            countCrash(of: state.instances[index])
            planReplacement(index, "which died")
            lose(index, "it is out of reach")
        case .drained:
            state.instances[index].hasDrained = true
            enter(index, .stopping, state.instances[index].reason)
        case .unlisted: release(index)
        case .gone: remove(index)
        }
    }

    private mutating func lose(_ index: Int, _ reason: String) {
        output.counters.replaced += 1
        enter(index, .lost, reason)
        inventory.scheduleRequest(by: now)
    }

    private mutating func copyMemberState(_ member: ClusterState.Server, at index: Int) {
        let before = state.instances[index]
        state.instances[index].hasJoined = true
        if member.isInView { state.instances[index].wasInView = true }
        if !member.version.isEmpty { state.instances[index].version = member.version }
        if state.instances[index] != before { output.mustShare = true }
    }

    private mutating func becomeReady(_ index: Int) {
        let instance = state.instances[index]
        state.versions.countStart(of: instance, isReady: true, among: state.instances, at: now)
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
    mutating func failLaunch(_ index: Int, _ reason: String) {
        let instance = state.instances[index]
        lastLaunchFailure = reason
        // A rollout's bad version must not delay launches of the old one.
        if state.rollouts.active?.isNew(instance) == true, !instance.isOrphan {
            cancelLaunch(index, reason)
            return countFailedRolloutLaunch(reason)
        }
        if !instance.isOrphan {
            state.versions.countStart(of: instance, isReady: false, among: state.instances, at: now)
        }
        cancelLaunch(index, reason)
        if !instance.isOrphan { countFailure(of: instance) }
    }

    /// Counts a failed launch. Instances that were launched together count as one failure.
    private mutating func countFailure(of instance: Instance) {
        output.counters.launchesFailed += 1
        guard state.failedAt.map({ instance.launchedAt > $0 }) ?? true else { return }
        engine.launchFailed(present: plannedCount, external: external.withinLimits, at: now)
        state.failedAt = now
    }

    mutating func cancelLaunch(_ index: Int, _ reason: String) {
        let instance = state.instances[index]
        planReplacement(index, "which was taken back: \(reason)")
        let isPresent = members[instance.id.name]?.state.isPresent ?? false
        // An instance that may have served can still run rooms while it is unreachable.
        let isLost =
            !isPresent && instance.wasInView && inventory.absences[instance.id, default: 0] < 2
        enter(
            index, isPresent ? .draining : isLost ? .lost : .stopping, "taken back: \(reason)")
    }

    /// Stores the reason for the next launch: it replaces this instance.
    mutating func planReplacement(_ index: Int, _ why: String) {
        guard policy.mode == .act else { return }
        replacements.append("replaces \(state.instances[index].id), \(why)")
    }

    // MARK: Counts

    /// The servers that are ready or starting and that are to stay.
    var plannedCount: Int { readyCount + startingCount }

    func isToStay(_ instance: Instance) -> Bool { !instance.isRetired && !isBad(instance.version) }

    /// The policy's target within its limits; nil before the first decision.
    var desiredCount: Int? {
        let range = launchedRange
        return engine.state.target.map { min(max($0, range.lowerBound), range.upperBound) }
    }

    var readyCount: Int { state.instances.count { $0.phase == .ready && isToStay($0) } }

    /// The ready servers that gossip sees now. A scaler that has only just become active may
    /// remember servers that are long gone.
    var servingCount: Int {
        state.instances.count {
            $0.phase == .ready && isToStay($0) && members[$0.id.name]?.state == .ready
        }
    }

    var startingCount: Int {
        state.instances.count { $0.phase == .launching && isToStay($0) }
    }

    /// The external servers that serve players, as the policy counts them.
    ///
    /// A node that is also a balancer or a scaler carries players like any other server. `min` and
    /// `max` do not include it: with `--mode all` and `min: 2`, two servers remain when that node
    /// fails.
    var external: ExternalServers {
        let launched = Set(state.instances.map(\.id.name))
        let servers = members.values.filter { server in
            server.state == .ready && server.role != .standby && !launched.contains(server.name)
        }
        guard !servers.isEmpty else { return .none }
        let usual = launchedShare
        // Sorted, since the rounding of a floating-point sum depends on the order.
        let sizes = servers.map { ($0.share ?? usual) / usual }.sorted()
        return ExternalServers(
            count: servers.count, withinLimits: servers.count { !$0.isCombined },
            capacity: sizes.reduce(0, +))
    }

    /// The median share of the launched servers whose role does not change it.
    private var launchedShare: Double {
        let shares = state.instances.compactMap { members[$0.id.name] }
            .filter { $0.role ?? .active == .active }.compactMap(\.share).filter { $0 > 0 }
        return shares.isEmpty ? settings.launchedShare : shares.sorted()[shares.count / 2]
    }

    /// How many servers the scaler may run besides the external ones.
    var launchedRange: ClosedRange<Int> { policy.limits.launched(beside: external.withinLimits) }
}
