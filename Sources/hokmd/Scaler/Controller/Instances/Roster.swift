internal import Core
internal import Policy
internal import Provisioners

/// The list of launched servers with their phases.
///
/// It keeps each entry up to date with the cluster and the provisioner's list, and requests the
/// action that the entry's phase needs. It does not decide how many servers run.
struct Roster: Sendable {
    /// A change of one server that concerns other parts of the scaler. A server that was only found
    /// at the provisioner counts as no launch.
    enum Event {
        case becameReady(Instance)
        case launchFailed(Instance, reason: String)
        /// It was ready, and has restarted or is unreachable.
        case crashed(Instance)
        /// It serves on as an external server.
        case released
    }

    /// In the order of their names.
    private(set) var instances: [Instance] = []
    /// The number of the last instance that was named.
    private(set) var serial: UInt64 = 0
    /// All servers of the cluster by name, launched or not.
    private(set) var members: [String: ClusterState.Server] = [:]
    /// The listed instances that the scaler of another cluster has named.
    private(set) var foreign: [InstanceID] = []
    var backoff = LaunchBackoff()
    var versions = VersionHistory()
    var inventory: Inventory
    var actions = ActionTracker()
    var cordons = Cordons()
    var absentees = Absentees()
    /// Reasons for the next launches: one for each instance that has to be replaced.
    private var replacements: [String] = []
    /// The weight that was last sent to each node; 1 if none was sent.
    private var weights: [InstanceID: UInt32] = [:]
    var abandoned = AbandonedLaunches()

    init(at now: Moment) { inventory = Inventory(at: now) }

    subscript(name: String) -> Instance? { instances.first { $0.id.name == name } }

    var ready: [Instance] { instances.filter { $0.phase == .ready } }

    var trial: Instance? { instances.first { $0.trial != nil } }

    /// The launches of which nothing shows yet that they have taken effect.
    var unconfirmed: [Instance] {
        instances.filter {
            $0.phase == .launching && !$0.hasJoined && !isLaunchDone($0.id) && !$0.isExempt
        }
    }

    /// The members that have no entry.
    var unmanaged: [ClusterState.Server] {
        let launched = Set(instances.map(\.id.name))
        return members.values.filter { !launched.contains($0.name) }
    }

    var lines: [ScalerReport.InstanceLine] {
        instances.map {
            ScalerReport.InstanceLine(
                id: $0.id, state: $0.phase, hasJoined: $0.hasJoined, since: $0.since)
        }
    }

    private var evidence: ActionEvidence { ActionEvidence(members: members, inventory: inventory) }

    mutating func setMembers(_ servers: [ClusterState.Server]) {
        members = Dictionary(servers.map { ($0.name, $0) }, uniquingKeysWith: { one, _ in one })
    }

    mutating func noteAbsentees(_ planner: Planner, _ context: ScalerContext) {
        let othersSuffice = planner.players.map { $0 <= planner.seats(in: self) } ?? false
        absentees.update(members, othersSuffice: othersSuffice, context)
    }

    // MARK: Entries

    mutating func nextID(_ context: ScalerContext) -> InstanceID {
        serial += 1
        let id = InstanceID(serial: serial, prefix: context.settings.launchPrefix)
        return cordons.contains(id) ? nextID(context) : id
    }

    mutating func insert(_ instance: Instance, _ context: inout ScalerContext) {
        let place = instances.firstIndex { instance.id < $0.id } ?? instances.count
        instances.insert(instance, at: place)
        context.mustShare = true
    }

    /// Moves an instance to another phase, and ends the actions of the former phase.
    mutating func enter(
        _ id: InstanceID, _ phase: Instance.Phase, _ reason: String, _ context: inout ScalerContext
    ) {
        guard let index = instances.firstIndex(where: { $0.id == id }) else { return }
        actions.concludePhase(of: id, reason, evidence, &context)
        inventory.absences[id] = nil
        instances[index].enter(phase, at: context.now, reason)
        context.mustShare = true
    }

    mutating func remove(_ id: InstanceID, _ context: inout ScalerContext) {
        enter(id, .stopping, "gone", &context)
        weights[id] = nil
        if let instance = self[id.name], !inventory.everListed.contains(id) {
            abandoned.add(instance)
        }
        inventory.everListed.remove(id)
        instances.removeAll { $0.id == id }
    }

    /// Drains up to `count` of the servers, as far as `maxDown` allows: fewest rooms first, and the
    /// newest first if equal. A server without a load report counts as having the most rooms.
    mutating func drain(
        _ count: Int, among servers: [Instance], _ reason: String, _ policy: ScalingPolicy,
        _ context: inout ScalerContext
    ) {
        let spare = min(count, policy.limits.maxDown - instances.count { $0.phase == .draining })
        guard spare > 0 else { return }
        let ranked = servers.map { (rooms: members[$0.id.name]?.rooms ?? .max, id: $0.id) }
            .sorted { ($0.rooms, $1.id) < ($1.rooms, $0.id) }
        for server in ranked.prefix(spare) { enter(server.id, .draining, reason, &context) }
    }

    /// Whether the launch has taken effect. If an earlier scaler started it, only the provisioner's list shows this.
    func isLaunchDone(_ id: InstanceID) -> Bool {
        guard let launch = actions[.launch, id] else { return inventory.lists(id) }
        return launch.outcome == .done
    }

    mutating func cancelLaunch(
        _ instance: Instance, _ reason: String, _ policy: ScalingPolicy,
        _ context: inout ScalerContext
    ) {
        let id = instance.id
        planReplacement(of: id, "which was taken back: \(reason)", policy)
        let isPresent = members[id.name]?.state.isPresent ?? false
        // An instance that may have served can still run rooms while it is unreachable.
        let hasLeftUnused = members[id.name]?.state == .left && !instance.wasInView
        let isLost =
            instance.mayHaveServed && !hasLeftUnused && inventory.absences[id, default: 0] < 2
        let phase: Instance.Phase = isPresent ? .draining : isLost ? .lost : .stopping
        enter(id, phase, "taken back: \(reason)", &context)
    }

    /// Cancels a launch, and counts it against its version unless a rollout judges that version.
    mutating func failLaunch(
        _ instance: Instance, _ reason: String, _ policy: ScalingPolicy, _ rollout: Rollout?,
        _ context: inout ScalerContext
    ) {
        guard !instance.isExempt else { return cancelLaunch(instance, reason, policy, &context) }
        backoff.reason = Instance.bounded(reason)
        if !instance.isOrphan, rollout?.isNew(instance) != true {
            versions.countStart(of: instance, isReady: false, among: instances, at: context.now)
        }
        cancelLaunch(instance, reason, policy, &context)
    }

    /// Counts a failed launch that is not part of a rollout, and delays the next one.
    mutating func countFailure(
        of instance: Instance, _ policy: ScalingPolicy, _ context: inout ScalerContext
    ) {
        context.counters[.launchesFailed] += 1
        backoff.countFailure(
            of: instance, by: policy.guards.failed.backoff, choices: context.settings.launchChoices,
            at: context.now)
    }

    /// Stores the reason for the next launch: it replaces this instance.
    mutating func planReplacement(of id: InstanceID, _ why: String, _ policy: ScalingPolicy) {
        if policy.mode == .act { replacements.append("replaces \(id), \(why)") }
    }

    mutating func takeReplacement() -> String? {
        replacements.isEmpty ? nil : replacements.removeFirst()
    }

    mutating func dropReplacements() { replacements.removeAll() }

    mutating func weigh(_ id: InstanceID, _ weight: UInt32, _ context: inout ScalerContext) {
        guard (weights[id] ?? 1) != weight else { return }
        weights[id] = weight
        context.effects.append(.weigh(node: id.name, weight: weight))
    }

    /// Uses a ticket up, and returns whether it was valid.
    mutating func redeem(_ ticket: LaunchTicket) -> Bool {
        guard let index = instances.firstIndex(where: { $0.ticket == ticket }) else { return false }
        instances[index].ticketNumber = nil
        instances[index].hasUsedInvitation = true
        return true
    }

    mutating func setTrial(_ trial: MachineTrial, _ context: inout ScalerContext) {
        guard let index = instances.firstIndex(where: { $0.trial != nil }) else { return }
        instances[index].trial = trial
        context.mustShare = true
    }

    /// Sets for each instance the rollout whose new version it runs.
    mutating func assignRollouts(_ rollout: (Instance) -> Int?) {
        for (index, instance) in instances.enumerated() {
            instances[index].rollout = rollout(instance)
        }
    }

    mutating func markReturned(_ ids: [InstanceID], _ context: inout ScalerContext) {
        for (index, instance) in instances.enumerated() where ids.contains(instance.id) {
            instances[index].isReturned = true
            context.mustShare = true
        }
    }

    /// Whether only the failure of its former provisioner keeps this machine in the roster.
    func awaits(_ id: InstanceID) -> Bool {
        inventory.doubt(about: id) != nil && members[id.name]?.state.isPresent != true
    }

    /// Stops waiting for the former provisioner of these machines.
    mutating func forget(_ ids: [InstanceID], _ context: inout ScalerContext) {
        for (index, instance) in instances.enumerated() where ids.contains(instance.id) {
            instances[index].scope = nil
            context.mustShare = true
        }
    }

    mutating func retire(where isRemoved: (Instance) -> Bool) {
        for (index, instance) in instances.enumerated() where isRemoved(instance) {
            instances[index].isRetired = true
        }
    }

    // MARK: The provisioner's list

    /// Applies a new list, if there is one, and reports the actions that took effect.
    ///
    /// - Returns: how many servers that were external until now count as launched.
    mutating func compareWithProvisioner(
        _ policy: ScalingPolicy, _ rollouts: RolloutRecord, _ context: inout ScalerContext
    ) -> Int {
        // Keeps `serial` above the number of every known server, so that no name is used twice even
        // if the state was lost.
        let names = members.keys.map { InstanceID($0) } + (inventory.listing?.ids ?? [])
        let serials = names.compactMap(context.settings.serial)
        serial = max(serial, serials.max() ?? 0)
        var adopted = 0
        if let listing = inventory.consumeNewListing() {
            let known = Set(instances.map(\.id))
            let found = listing.instances.values.filter {
                !known.contains($0.id) && $0.doubt == nil
            }
            foreign = found.filter { !isOwn($0, context) }.map(\.id).sorted()
            for listed in found.sorted(by: { $0.id < $1.id }) where isOwn(listed, context) {
                var instance = orphan(listed, policy, at: context.now)
                rollouts.classify(&instance)
                abandoned.recognize(
                    &instance, isMember: members[listed.id.name] != nil, at: context.now)
                insert(instance, &context)
                context.counters[.orphans] += 1
                if members[listed.id.name]?.state == .ready, !instance.isRetired { adopted += 1 }
            }
            apply(listing, &context)
        }
        actions.concludeVisible(of: instances, evidence, &context)
        return rollouts.active == nil ? adopted : 0
    }

    /// The running nodes that this cluster has launched, and that the provisioner has stopped listing.
    func unlisted(_ context: ScalerContext) -> [InstanceID] {
        let settings = context.settings
        guard !settings.hasPrivateList, let prefix = settings.ownPrefix, inventory.isFresh(context)
        else { return [] }
        // A deleted machine is a member until gossip notices its end.
        let absencesMax = 2 * Int(settings.returnsWithin / settings.listEvery)
        return members.values.filter(\.state.isPresent).map { InstanceID($0.name) }.filter { id in
            id.serial(prefix: prefix) != nil && !inventory.lists(id)
                && (self[id.name] == nil || inventory.absences[id, default: 0] > absencesMax)
        }.sorted()
    }

    /// Whether this cluster has launched an instance that the roster lacks. Only such a one may get an entry, and
    /// the scaler ends nothing without one. Names from before the cluster's ID count only for members.
    private func isOwn(_ listed: ListedInstance, _ context: ScalerContext) -> Bool {
        let showsID = context.settings.ownPrefix.flatMap(listed.id.serial) != nil
        return showsID || !listed.mayBeForeign || members[listed.id.name] != nil
    }

    /// The entry for a listed instance that the roster lacks.
    private func orphan(_ listed: ListedInstance, _ policy: ScalingPolicy, at now: Moment)
        -> Instance
    {
        // An instance that was launched long ago may have served, and may still run rooms although
        // it is unreachable.
        let launchedAt = min(listed.launchedAt ?? Moment(milliseconds: 0), now)
        let isYoung = now - launchedAt < policy.guards.failed.readyWithin
        var instance = Instance(
            id: listed.id, launchedAt: isYoung ? launchedAt : now, version: listed.version,
            reason: "found at the provisioner")
        instance.isOrphan = true
        instance.isRequested = true
        instance.wasInView = !isYoung
        instance.release = listed.version
        let state = members[listed.id.name]?.state
        if state == .left {
            instance.enter(.stopping, at: now, "found at the provisioner, and has left")
        } else if state == .failed {
            instance.enter(.lost, at: now, "found at the provisioner, and out of reach")
        }
        return instance
    }

    /// Copies the listed versions, and counts how often an instance was missing.
    private mutating func apply(_ listing: Listing, _ context: inout ScalerContext) {
        for (index, instance) in instances.enumerated() {
            if let listed = listing.instances[instance.id] {
                inventory.absences[instance.id] = nil
                guard listed.doubt == nil else { continue }
                if listed.scope != instance.scope {
                    instances[index].scope = listed.scope
                    context.mustShare = true
                }
                // An instance that never joins the cluster can't report its version.
                if instance.version == nil, let version = listed.version {
                    instances[index].version = version
                    context.mustShare = true
                }
                if instance.rentedAt == nil {
                    instances[index].rentedAt = min(
                        listed.launchedAt ?? instance.launchedAt, context.now)
                    context.mustShare = true
                }
                if instance.release == nil { instances[index].release = listed.version }
                if !listed.addresses.isEmpty, listed.addresses != instance.addresses {
                    instances[index].addresses = listed.addresses
                    context.mustShare = true
                }
                if listed.mustLeave, !instance.isRetired {
                    instances[index].isRetired = true
                    context.mustShare = true
                }
            } else {
                let isEnded = actions[.terminate, instance.id]?.isAccepted ?? false
                let mayExist = instance.isPlanned || instance.phase == .stopping && !isEnded
                let isNew = mayExist && !inventory.everListed.contains(instance.id)
                let time = listing.requestedAt - (isNew ? context.settings.listedWithin : .zero)
                guard actions.isReflected(instance, inListOf: time) else { continue }
                inventory.absences[instance.id, default: 0] += 1
            }
        }
    }

    // MARK: Phases

    /// Moves one instance to the phase that `InstanceLifecycle` decides, which may remove it.
    mutating func update(
        at index: Int, mayLackMembers: Bool, _ policy: ScalingPolicy, _ rollout: Rollout?,
        _ context: inout ScalerContext
    ) -> Event? {
        let id = instances[index].id
        let now = context.now
        if let member = members[id.name], instances[index].copyState(of: member) {
            context.mustShare = true
        }
        let instance = instances[index]
        let crash: Event? = instance.phase == .ready ? .crashed(instance) : nil
        let lifecycle = InstanceLifecycle(
            instance: instance, member: members[id.name], absences: inventory.absences[id] ?? 0,
            failure: inventory.listing?.instances[id]?.failure,
            actions: actions, mayLackMembers: mayLackMembers,
            readyWithin: policy.guards.failed.readyWithin, settings: context.settings, now: now)
        let transition = lifecycle.transition
        if transition?.isUnplannedEnd == true, rollout?.isNew(instance) != true {
            backoff.countEnd(of: instance, by: policy.guards.failed.backoff, at: now)
        }
        switch transition {
        case nil: break
        case .enter(let phase, let reason): enter(id, phase, reason, &context)
        case .becameReady where instance.trial != nil:
            setTrial(.passed, &context)
            enter(id, .draining, "the trial has passed", &context)
        case .becameReady:
            versions.countStart(of: instance, isReady: true, among: instances, at: now)
            enter(id, .ready, instance.isOrphan ? "found at the provisioner" : "ready", &context)
            if !instance.isOrphan { return .becameReady(instance) }
        case .launchFailed(let reason):
            failLaunch(instance, reason, policy, rollout, &context)
            let counts = !instance.isOrphan && !instance.isExempt
            if counts { return .launchFailed(instance, reason: reason) }
        case .restarted:
            instances[index].launchedAt = now
            enter(id, .launching, "it began anew", &context)
            return crash
        case .drainedExternally(let reason):
            planReplacement(of: id, "which somebody else drained", policy)
            instances[index].leavesByItself = true
            enter(id, .draining, reason, &context)
        case .left:
            planReplacement(of: id, "which left", policy)
            instances[index].leavesByItself = true
            lose(id, "it left", &context)
        case .died:
            planReplacement(of: id, "which died", policy)
            lose(id, "it is out of reach", &context)
            return crash
        case .drained:
            instances[index].hasDrained = true
            enter(id, .stopping, instance.reason, &context)
        case .unlisted:
            // This happens for instance after the scaler was restored in another state directory.
            // The provisioner could not end the server, so it must not be drained either.
            remove(id, &context)
            context.effects.append(.release(id))
            return .released
        case .gone:
            // The provisioner has switched it off before it could announce that it leaves.
            if instance.hasDrained, members[id.name]?.state == .failed {
                context.effects.append(.forget(node: id.name))
            }
            remove(id, &context)
        }
        return nil
    }

    private mutating func lose(_ id: InstanceID, _ reason: String, _ context: inout ScalerContext) {
        context.counters[.replaced] += 1
        enter(id, .lost, reason, &context)
        inventory.scheduleRequest(by: context.now)
    }

    // MARK: Actions

    /// Requests the action that each instance's phase needs.
    ///
    /// - Parameters:
    ///   - surplus: so many launches without an outcome are not repeated.
    ///   - isIncluded: whether the scaler may act on an instance.
    ///   - isUnused: whether no new player goes to the node of this name, so that it may be drained and ended.
    mutating func advanceActions(
        surplus: Int, where isIncluded: (Instance) -> Bool = { _ in true },
        isUnused: (String) -> Bool = { _ in true }, _ context: inout ScalerContext
    ) {
        let unwanted = unconfirmed.suffix(max(surplus, 0))
        actions.countRunningCalls()
        cordons.update(for: instances, &context)
        for (index, instance) in instances.enumerated() where isIncluded(instance) {
            let name = instance.id.name
            let member = members[instance.id.name]
            switch instance.phase {
            case .launching: advanceLaunch(index, isWanted: !unwanted.contains(instance), &context)
            case .ready, .lost: break
            case .draining:
                // A node that already drains needs no second request. One that does not has not received the first.
                if member?.state == .draining || !isUnused(name) { continue }
                actions.advance(
                    ScalerAction.ID(.drain, name), reason: instance.reason,
                    repeats: ScalerLimits.drainOrderTimeMax, evidence, &context)
            case .stopping:
                actions.advance(
                    ScalerAction.ID(.terminate, name), reason: instance.reason,
                    repeats: context.settings.outcomeWithin,
                    maySend: cordons.allowEnd(of: instance, at: context.now)
                        && member?.isSafeToEnd ?? true && (!instance.hasJoined || isUnused(name)),
                    evidence, &context)
            }
        }
    }

    /// The instances that cost money. Nodes on the scaler's own machine don't, and end with it. A former provisioner
    /// may have others.
    func rented(_ context: ScalerContext) -> [Instance] {
        guard !context.settings.isCopy else { return [] }
        return instances.filter {
            !context.settings.hasPrivateList
                || inventory.listing?.instances[$0.id]?.mayBeForeign == true
        }
    }

    private mutating func advanceLaunch(
        _ index: Int, isWanted: Bool, _ context: inout ScalerContext
    ) {
        let instance = instances[index]
        let id = ScalerAction.ID(.launch, instance.id.name)
        // If an earlier scaler launched the instance and it exists, the launch is not repeated.
        let exists = instance.hasJoined || inventory.lists(instance.id)
        // Another provisioner would rent a second machine of this name, which would hide the first.
        let isOfFormer = instance.scope != nil && instance.scope != context.settings.scope
        if isOfFormer, !exists, case .backingOff = actions[id]?.stage {
            return enter(instance.id, .stopping, "its provisioner was replaced", &context)
        }
        if actions[id] != nil || !exists && !isOfFormer {
            actions.advance(
                id, version: instance.release ?? instance.version, reason: instance.reason,
                maySend: isWanted && !isOfFormer, evidence, &context)
        }
        // The time for a start begins with the last attempt that may have created the server.
        let isSentNow = actions[id]?.stage == .performing(since: context.now)
        if isSentNow, instance.scope == nil, let scope = context.settings.scope {
            instances[index].scope = scope
            context.mustShare = true
        }
        let isFirstSign = !instance.isRequested && (exists || isSentNow)
        if isFirstSign || isSentNow && !inventory.everListed.contains(instance.id) {
            instances[index].isRequested = true
            instances[index].launchedAt = context.now
        }
    }

    /// Writes the rollback of a version to the audit log, and returns whether it is stored there.
    mutating func auditRollBack(of record: VersionRecord, _ context: inout ScalerContext) -> Bool {
        let id = ScalerAction.ID(.rollBack, record.version)
        actions.advance(id, reason: record.reason, evidence, &context)
        return actions[id]?.isAccepted ?? false
    }

    // MARK: Takeover

    mutating func restore(_ state: ScalerState) {
        instances = state.instances
        serial = state.serial
        versions = state.versions
        backoff = state.backoff
        abandoned = state.abandoned
    }

    /// Marks all launched instances as having served. They may have become ready while this scaler
    /// did not watch, and may run rooms although they are unreachable.
    mutating func assumeLaunchedHaveServed() {
        for index in instances.indices where instances[index].isRequested {
            instances[index].wasInView = true
        }
    }

    /// Restarts the waits for lost servers. Such a server may have returned, taken rooms and been
    /// lost again while no scaler acted.
    mutating func startActing(at now: Moment) {
        for (index, instance) in instances.enumerated() where instance.phase == .lost {
            instances[index].enter(.lost, at: now, instance.reason)
        }
    }

    mutating func stopActing(_ context: inout ScalerContext) {
        actions.concludeAll(evidence, &context)
        inventory.reset()
        cordons.stopActing()
        weights.removeAll()
    }
}
