package import Calls
package import Core
internal import Gossip
internal import JSON
package import Link
package import Policy
package import Provisioners

/// Decides which servers and balancers to launch and which to end, so that as many run as the scaling policy asks
/// for.
///
/// Its parts make the decisions, and `advance` calls them in their order. It does no I/O.
/// `ScalerNode` passes it load reports, the state of the cluster and the results of its actions, and
/// calls `advance` after each result and at `nextDeadline`.
///
/// Every scaler of the cluster runs one with the same reports, and one of them acts; see `Leadership`.
/// docs/decisions/scaler.md gives the reasons for its rules.
package struct ScalerMachine: Sendable {
    var context: ScalerContext
    private(set) var cluster: ClusterState?
    var leadership: Leadership
    private(set) var selection: PolicySelection
    var planner: Planner
    var roster: Roster
    var balancers: BalancerFleet
    private(set) var rollouts = RolloutDriver()
    var commands = RolloutCommands()
    var alarms = ScalerAlarmWatch()
    private var failedServers = FailedServers()
    /// The state as it was last shared or received.
    private var shared: ScalerState

    package init(
        _ policy: ScalingPolicy, settings: ScalerSettings = ScalerSettings(), at now: Moment
    ) {
        context = ScalerContext(settings: settings, now: now)
        leadership = Leadership(context)
        selection = PolicySelection(file: policy)
        planner = Planner(policy, context)
        roster = Roster(at: now)
        balancers = BalancerFleet(policy, context)
        shared = ScalerState(at: now, engine: planner.engine.state)
    }

    var now: Moment { context.now }
    var policy: ScalingPolicy { planner.engine.policy }
    var engine: PolicyEngine { planner.engine }
    var means: MinuteMeans { planner.means }
    var goal: Goal { Goal(engine, roster, isRollingOut: rollouts.active != nil, context) }
    /// The launched nodes of both tiers.
    package var instances: [Instance] { roster.instances + balancers.roster.instances }
    /// The same without those of a copy's original.
    var machines: [Instance] { context.settings.isCopy ? [] : instances }
    var rented: [Instance] { roster.rented(context) + balancers.roster.rented(context) }
    /// The running machines that the provisioner's list has lost, and that have no entry any more.
    var unlisted: [InstanceID] {
        guard !context.settings.isCopy else { return [] }
        return (roster.unlisted(context) + balancers.unlisted(context)).filter { id in
            !instances.contains { $0.id == id }
        }
    }
    /// The wanted number of launched balancers; nil before the first decision.
    package var balancersTarget: Int? { balancers.planner.target }
    var servers: Goal.Count { goal.count(roster) }

    /// The players that the policy plans for each ready server.
    var seatsPerServer: Double {
        let ready = roster.members.values.count { $0.state == .ready }
        return policy.capacity.size(learned: planner.sizer.limit).seats(among: Double(ready))
    }

    /// Whether this scaler is the active one; see `Leadership`.
    package var isActing: Bool { leadership.isActing }
    /// The latest time for the next call of `advance`.
    package var nextDeadline: Moment { planner.nextDecisionAt }

    package var report: ScalerReport {
        ScalerReport(
            isActing: isActing, acting: leadership.activeName(in: cluster), mode: policy.mode,
            target: planner.target, instances: roster.lines,
            rented: rented.map(\.id) + unlisted,
            invited: isActing ? instances.compactMap(\.ticket) : [],
            decisions: planner.decisions.recorded,
            raisedAlarms: alarms.raised, counters: context.counters,
            rollout: rollouts.status(goal, roster, context))
    }

    // MARK: Inputs

    /// Teaches the forecast with the minutes that earlier runs stored, oldest first. Must be called
    /// before anything else.
    package mutating func learn(_ minutes: [MinuteRecord]) {
        for minute in minutes where minute.moment <= now {
            planner.engine.learn(metrics: minute.metrics, at: minute.moment)
            balancers.learn(minute)
        }
    }

    /// Stores a node's load report, which arrives about once a second. Counters are totals since
    /// the node's start.
    ///
    /// - Parameter instance: a number that changes with each start of the node.
    package mutating func receive(
        _ values: [Metric: Double], from node: String, instance: UInt64 = 0, at moment: Moment
    ) {
        context.counters[.inputsIgnored] += values.values.count { !($0.isFinite && $0 >= 0) }
        planner.collector.receive(values, from: node, instance: instance, at: moment)
    }

    package mutating func receive(_ report: NodeReport, at moment: Moment) {
        var values: [Metric: Double] = [:]
        for (number, value) in report.values {
            // Newer nodes may send metrics that this version does not have.
            if let metric = Metric(rawValue: number) { values[metric] = value }
        }
        receive(values, from: report.node, instance: report.instance, at: moment)
        alarms.receive(report, at: moment)
        balancers.receive(report, at: moment)
    }

    package mutating func handlePublication(failure: String?, at moment: Moment) {
        balancers.entry.finish(failure: failure, at: moment)
    }

    package mutating func handleHealth(_ answers: [Address: HealthCheck.Answer]) {
        balancers.entry.health.finish(answers)
    }

    package mutating func update(_ cluster: ClusterState) {
        let cluster = rollouts.allowingForRoleChanges(cluster, roster)
        self.cluster = cluster
        roster.setMembers(cluster.servers)
        roster.cordons.present = cluster.cordons
        if !cluster.seesMajority { roster.assumeLaunchedHaveServed() }
        planner.collector.keep(Set(cluster.servers.filter(\.state.isPresent).map(\.name)))
    }

    /// Replaces the policy file's policy.
    ///
    /// - Parameter settings: nil if they stay.
    package mutating func reload(_ policy: ScalingPolicy, settings: ScalerSettings? = nil) {
        let former = context.settings
        context.settings = settings ?? former
        // Never shorter than before: calls of the former provisioner may still be running.
        context.settings.outcomeWithin = max(context.settings.outcomeWithin, former.outcomeWithin)
        if context.settings.scope != former.scope {
            roster.inventory.isOfFormerProvisioner = true
            balancers.roster.inventory.isOfFormerProvisioner = true
            roster.inventory.request(&context)
        }
        // The edit may be the repair, so no earlier failure delays a launch or stays in an alarm.
        if policy != selection.file {
            roster.backoff = LaunchBackoff(failedAt: now)
            balancers.roster.backoff = LaunchBackoff(failedAt: now)
            context.mustShare = true
        }
        planner.use(selection.reload(policy, &context), context)
        balancers.use(policy, context)
    }

    package mutating func handleAuditResult(_ action: ScalerAction.ID, _ isWritten: Bool) {
        withActions(of: action) { $0.handleAuditResult(action, isWritten, &$1) }
    }

    package mutating func handleAnswer(to action: ScalerAction.ID, _ answer: ScalerAction.Answer) {
        withActions(of: action) { $0.handleAnswer(to: action, answer, &$1) }
    }

    private mutating func withActions(
        of action: ScalerAction.ID, _ body: (inout ActionTracker, inout ScalerContext) -> Void
    ) {
        if balancers.roster.actions[action] != nil {
            body(&balancers.roster.actions, &context)
        } else {
            body(&roster.actions, &context)
        }
    }

    /// Uses the invitation of a launch up, and returns whether it was valid.
    mutating func redeem(_ ticket: LaunchTicket) -> Bool {
        guard isActing, roster.redeem(ticket) || balancers.roster.redeem(ticket) else {
            return false
        }
        context.mustShare = true
        return true
    }

    /// Handles the answer to `.list`: all instances that the provisioner has, including those that
    /// no scaler launched.
    package mutating func handleList(_ instances: [ListedInstance], request: UInt64) {
        guard roster.inventory.store(instances, request: request, &context), let cluster,
            let listing = roster.inventory.listing
        else { return }
        balancers.roster.inventory.take(
            instances, named: LaunchedNode.balancerPrefix, requestedAt: listing.requestedAt,
            duration: listing.duration)
        guard needsLists else { return }
        roster.inventory.reportEnded(among: cluster.missing, serial: roster.serial, &context)
    }

    /// The majority may be missing because launched servers have ended; see `EndedServers`.
    private var needsLists: Bool {
        leadership.role != .watching
            || cluster.map { !$0.seesMajority && !$0.missing.isEmpty } ?? false
    }

    package mutating func handleListFailure(request: UInt64, reason: String) {
        roster.inventory.fail(request, reason: reason, &context)
    }

    /// - Parameter failure: why the synthetic match failed; nil if it passed.
    package mutating func handleCheck(of server: InstanceID, failure: String?) {
        rollouts.finishCheck(of: server, failure: failure, at: now)
    }

    /// See `PolicySelection.select`.
    mutating func switchPolicy(_ command: SelectPolicy) throws(AdminRefusal) -> ActionReport {
        try requireActing()
        return try selection.select(command, &context)
    }

    var rolloutReport: RolloutReport { rollouts.report(goal, roster, context) }

    /// See `RolloutCommands.carryOut`.
    package mutating func changeRollout(_ command: ChangeRollout, refusal: (String) -> String?)
        throws(AdminRefusal) -> ActionReport
    {
        try requireActing()
        return try commands.carryOut(command, refusal: refusal, &rollouts, goal, &roster, &context)
    }

    mutating func changeTrial(_ command: ChangeTrial) throws(AdminRefusal) -> ActionReport {
        try requireActing()
        return command.cancels
            ? MachineTrial.cancel(&roster, &context)
            : try MachineTrial.start(reconciler, &roster, &context)
    }

    package mutating func returnMachines(_ command: ReturnMachines) throws(AdminRefusal)
        -> ActionReport
    {
        try requireActing()
        let ids = try MachineReturn.machines(of: command, in: self)
        roster.markReturned(ids, &context)
        balancers.roster.markReturned(ids, &context)
        return MachineReturn.report(of: ids, mode: policy.mode)
    }

    /// Stops waiting for the machines of a former provisioner: for all that are named, or for none.
    mutating func forgetMachines(_ command: ForgetMachines) throws(AdminRefusal) -> ActionReport {
        try requireActing()
        let awaited = command.ids.filter { roster.awaits($0) || balancers.roster.awaits($0) }
        if let unknown = command.strangers.first(where: { !awaited.contains($0) }) {
            throw .noMember(unknown.name)
        }
        roster.forget(awaited, &context)
        balancers.roster.forget(awaited, &context)
        return ActionReport(awaited.map { "\($0) is forgotten" }.joined(separator: "; "))
    }

    private func requireActing() throws(AdminRefusal) {
        guard !isActing else { return }
        guard leadership.role != .watching, roster.inventory.listing == nil else {
            throw .unavailable("this scaler is not the acting one")
        }
        let cause = roster.inventory.failure ?? "it has not answered yet"
        throw .unavailable("the scaler waits for its provisioner's first list: \(cause)")
    }

    // MARK: Steps

    /// Does everything that is due, including the work for the inputs since the last call.
    package mutating func advance(to time: Moment) -> [ScalerEffect] {
        setClock(to: time)
        if let selected = selection.update(&context), selected.active != policy.active {
            planner.use(selected, context)
        }
        updateLeadership()
        if needsLists {
            roster.inventory.requestIfDue(&context)
        } else if !context.settings.hasPrivateList {
            roster.inventory.tryCredentials(&context)
        }
        if isActing { updateRoster() }
        rollouts.countOld(among: balancers.roster.instances)
        if now >= nextDeadline, let cluster { decide(in: cluster) }
        if isActing {
            if rollouts.active == nil { ReleaseGuard.evaluate(planner, &roster, &context) }
            commands.followNamedVersion(
                release: cluster?.release, &rollouts, goal, &roster, &context)
            MachineReturn.advance(planner, &roster, &context)
        }
        if isActing, policy.mode == .act {
            // Needs no provisioner, so rooms leave a bad version even while it does not answer.
            rollouts.advance(goal, &roster, &context)
            if roster.inventory.isFresh(context) { reconcile() }
            failedServers.forgetDue(roster, &context)
        }
        if let cluster { advanceBalancers(in: cluster) }
        alarms.update(
            leadership, planner, rollouts.record, goal, roster, &balancers,
            in: cluster, &context)
        share()
        defer { context.effects.removeAll() }
        return context.effects
    }

    private mutating func advanceBalancers(in cluster: ClusterState) {
        let failures = balancers.advance(in: cluster, leadership, rollouts.record, &context)
        for (instance, reason) in failures {
            rollouts.countFailedLaunch(of: instance, reason, goal, &roster, &context)
        }
    }

    /// Updates the launched servers, and passes what happened to them to the other parts.
    private mutating func updateRoster() {
        let adopted = roster.compareWithProvisioner(policy, rollouts.record, &context)
        planner.engine.adjustTarget(adopted)
        let mayLackMembers = leadership.mayLackMembers(context)
        // From the last to the first, because some are removed.
        for index in roster.instances.indices.reversed() {
            switch roster.update(
                at: index, mayLackMembers: mayLackMembers, policy, rollouts.active, &context)
            {
            case nil: break
            case .becameReady(let instance) where goal.isBad(instance.version):
                // The server will be removed, and another launch would bring the same version.
                guard !context.settings.choosesVersion else { break }
                roster.backoff.reason = "it runs a version that was rolled back"
                roster.countFailure(of: instance, policy, &context)
            case .becameReady(let instance):
                roster.backoff.countSuccess()
                planner.countStart(of: instance, at: now)
            case .launchFailed(let instance, let reason):
                // A rollout's bad version must not delay launches of the old one.
                if rollouts.active?.isNew(instance) == true {
                    rollouts.countFailedLaunch(of: instance, reason, goal, &roster, &context)
                } else {
                    roster.countFailure(of: instance, policy, &context)
                }
            case .crashed(let instance): rollouts.countCrash(of: instance)
            case .released: planner.engine.adjustTarget(-1)
            }
        }
    }

    /// Evaluates the latest load reports. The active scaler decides on the number of servers; the
    /// others only train their forecast.
    private mutating func decide(in cluster: ClusterState) {
        let goal = goal
        let servers = servers
        let metrics = planner.measure(
            cluster.servers, goal, roster,
            alsoPaid: balancers.roster.instances, &context)
        roster.noteAbsentees(planner, context)
        rollouts.measure(planner.collector, goal, roster, context)
        // With `min: 0`, a server is launched only if there is none. The cluster's own ones may be starting.
        if isActing, policy.limits.min > 0 || !leadership.mayLackMembers(context) {
            planner.decide(metrics, present: servers.planned, &context)
        } else {
            planner.engine.learn(metrics: metrics, at: now)
        }
    }

    private mutating func reconcile() {
        if let step = rollouts.step(goal, roster, context) {
            reconciler.follow(step, &roster, &context)
        } else {
            ReleaseGuard.rollBack(planner, &roster, &context)
            reconciler.scale(&roster, &context)
        }
        reconciler.drainRetired(&roster, &context)
        let surplus = rollouts.active == nil ? servers.planned - (goal.desired ?? 0) : 0
        roster.advanceActions(surplus: surplus, &context)
    }

    private var reconciler: Reconciler {
        Reconciler(goal: goal, release: rollouts.record.version, reason: planner.decisions.reason)
    }

    // MARK: Takeover

    /// The state from which another scaler continues. `engine` is updated only when it is shared.
    var state: ScalerState {
        get {
            var state = shared
            state.clusterID = context.settings.clusterID
            state.store(roster, planner, alarms.shortage)
            state.balancers = balancers.state(at: shared.at).map { [$0] } ?? []
            state.rollouts = rollouts.record
            state.override = selection.override
            state.deadHosts = balancers.entry.health.dead
            state.caches = balancers.entry.caches
            return state
        }
        set {
            shared = newValue
            roster.restore(newValue)
            planner.restore(newValue)
            rollouts.restore(newValue)
            for state in newValue.balancers { balancers.restore(state) }
            selection.override = newValue.override
            balancers.entry.health.dead = newValue.deadHosts
            balancers.entry.caches = newValue.caches
            alarms.shortage = Shortage(since: newValue.shortSince)
        }
    }

    /// Continues from the last shared state, read from the state directory. Must be called before
    /// anything else.
    package mutating func restore(_ state: ScalerState) {
        guard !isOfOtherCluster(state) else { return }
        var state = state
        state.dropBackoff()
        adopt(state)
        roster.assumeLaunchedHaveServed()
    }

    /// Handles a state that another scaler shared.
    package mutating func handleSharedState(_ other: ScalerState, from scaler: NodeID) {
        guard let cluster, cluster.own.id != scaler, !isOfOtherCluster(other) else { return }
        leadership.receivedState(isFromPreceding: cluster.precedesOwn(scaler), at: now)
        guard other.revision > shared.revision else {
            context.counters[.inputsIgnored] += 1
            if other.revision == shared.revision, !isActing { inheritShortage(of: other) }
            return
        }
        // Another scaler was active while this one was suspended, or believed the other one gone.
        if isActing { stopActing() }
        adopt(other)
    }

    /// A scaler that gets no list makes no new state, but measures how long servers have been missing.
    private mutating func inheritShortage(of other: ScalerState) {
        let shifted = other.shifted(to: now)
        alarms.shortage.inherit(shifted.shortSince)
        balancers.shortage.inherit(shifted.balancers.first?.shortSince)
    }

    private func isOfOtherCluster(_ state: ScalerState) -> Bool {
        guard let own = context.settings.clusterID, let other = state.clusterID else {
            return false
        }
        return own != other
    }

    private mutating func adopt(_ other: ScalerState) {
        state = other.shifted(to: now)
        planner.engine.resume(shared.engine)
        clampTimesToNow()
    }

    private mutating func share() {
        guard leadership.beginSharing(&context) else { return }
        // The times in an inherited state now refer to this scaler's clock too.
        shared.at = now
        if isActing {
            shared.revision += 1
            shared.engine = engine.state
        }
        context.effects.insert(.share(state), at: 0)
    }

    private mutating func updateLeadership() {
        switch leadership.update(in: cluster, hasList: roster.inventory.listing != nil, at: now) {
        case nil: break
        case .watching: stopActing()
        case .preparing:
            roster.inventory.listing = nil
            balancers.roster.inventory.listing = nil
            roster.inventory.request(&context)
        case .acting:
            planner.startActing(at: now)
            rollouts.startActing()
            roster.startActing(at: now)
            balancers.startActing(at: now)
            context.counters[.takeOvers] += 1
            context.mustShare = true
        }
    }

    private mutating func stopActing() {
        leadership.role = .watching
        roster.stopActing(&context)
        planner.stopActing()
        balancers.stopActing(&context)
    }

    // MARK: The clock

    /// After a gap in which `advance` was not called, all stored times are shifted, so that a
    /// suspended process or a clock that was set ahead shortens no wait. Another scaler may have
    /// taken over in the meantime, so this one stops acting.
    private mutating func setClock(to time: Moment) {
        let gap = time - now
        context.now = time
        let isJump = gap < .zero || gap > ScalerLimits.clockJumpMin
        selection.override?.clock.advance(by: isJump ? .zero : gap, shown: gap)
        if (.zero...ScalerLimits.gapMax).contains(gap) { return }
        context.counters[.clockSteps] += 1
        guard gap > .zero else { return clampTimesToNow() }
        mapTimes { $0 + gap }
        planner.shiftWaits(by: gap)
        if isActing { roster.assumeLaunchedHaveServed() }
        stopActing()
    }

    /// Limits all stored times to the present after the clock was set back, so that no wait becomes
    /// longer than it would be now.
    private mutating func clampTimesToNow() {
        mapTimes { [now] in min($0, now) }
    }

    private mutating func mapTimes(_ map: (Moment) -> Moment) {
        state.mapTimes(map)
        leadership.mapTimes(map, context)
        roster.inventory.mapTimes(map, context)
        roster.actions.mapTimes(map)
        planner.mapTimes(map, context)
        alarms.mapTimes(map)
        failedServers.mapTimes(map)
        balancers.mapTimes(map, context)
    }
}
