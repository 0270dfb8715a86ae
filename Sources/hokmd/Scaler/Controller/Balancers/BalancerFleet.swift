internal import Core
internal import Gossip
internal import Link
internal import Policy
internal import Provisioners

/// Scales the balancers, with the same kinds of planner, roster and reconciler that scale the servers.
///
/// These take a balancer for a server, and its connections for that server's players and rooms. `ScalerMachine`
/// decides which scaler acts, and requests the provisioner's list for both tiers.
struct BalancerFleet: Sendable {
    typealias FailedLaunch = (instance: Instance, reason: String)

    private(set) var planner: Planner
    var roster: Roster
    var entry = PlayerEntry()
    private var relief = BalancerRelief()
    var shortage = Shortage()
    private var failed = FailedServers()
    /// The latest report of each balancer.
    private var loads: [String: (connections: Int, limit: Int, at: Moment)] = [:]
    /// The connections that the policy plans for one balancer.
    private var connectionsPlanned: Double?
    /// See `Goal.outdated`. Balancers are replaced one after the other.
    private var outdated: InstanceID?

    /// What a balancer carries until one has reported its limit: three quarters of the default `connections-max`.
    private static let usualConnections = 15_000.0

    init(_ policy: ScalingPolicy, _ context: ScalerContext) {
        planner = Planner(policy.forBalancers, context)
        roster = Roster(at: context.now)
        entry.use(policy)
    }

    private var policy: ScalingPolicy { planner.engine.policy }

    /// Without the section `balancers`, the fleet only removes the balancers that were launched before.
    private var isInUse: Bool { policy.balancers != nil || !roster.instances.isEmpty }

    /// A listed balancer may be this cluster's own, or be named in an alarm.
    private var needsRoster: Bool {
        isInUse || roster.inventory.listing?.ids.isEmpty == false || !roster.foreign.isEmpty
    }

    /// Counts all balancers; nil unless the scaler adds and removes them.
    var wanted: Int? {
        guard isInUse, policy.mode == .act else { return nil }
        return planner.decisions.latest.map { $0.target + $0.others }
    }

    /// The text of the alarm `scaler_at_maximum`, if it has a cause.
    var excess: String? {
        guard policy.balancers != nil, let decision = planner.decisions.latest,
            decision.outcome.alerts.contains(.atMaximum), policy.mode != .off
        else { return nil }
        return decision.text(of: .atMaximum)
    }

    /// See `Roster.unlisted`.
    func unlisted(_ outer: ScalerContext) -> [InstanceID] { roster.unlisted(Self.context(outer)) }

    // MARK: Inputs

    mutating func use(_ file: ScalingPolicy, _ context: ScalerContext) {
        planner.use(file.forBalancers, context)
        entry.use(file)
    }

    /// The connections of the past are not stored, but follow the players.
    mutating func learn(_ minute: MinuteRecord) {
        if isInUse { planner.engine.learn(metrics: minute.metrics, at: minute.moment) }
    }

    mutating func receive(_ report: NodeReport, at now: Moment) {
        guard isInUse, let limit = report.status.metrics?.connectionsMax, limit > 0 else { return }
        let connections = report.status.connections
        loads[report.node] = (connections, limit, now)
        var values = [Metric.players: Double(connections)]
        // On a node of mode `all`, rooms and bots use the CPU and the memory too.
        if report.values[Metric.rooms.rawValue] == nil {
            for metric in CapacityLearner.resources {
                values[metric] = report.values[metric.rawValue]
            }
        }
        planner.collector.receive(values, from: report.node, instance: report.instance, at: now)
    }

    // MARK: Steps

    /// - Returns: the balancers of the running rollout that have not started.
    mutating func advance(
        in cluster: ClusterState, _ leadership: Leadership, _ rollouts: RolloutRecord,
        _ outer: inout ScalerContext
    ) -> [FailedLaunch] {
        guard needsRoster || entry.plan != nil else { return [] }
        var context = Self.context(outer)
        let nodes = withLoads(cluster.balancers, at: context.now)
        let mayLackMembers = leadership.mayLackMembers(context)
        // While the cluster starts, its own balancers would seem to be missing.
        let decides = !mayLackMembers
        let acts = decides && policy.mode == .act
        roster.setMembers(nodes)
        var failures: [FailedLaunch] = []
        if needsRoster, leadership.isActing {
            failures = updateRoster(mayLackMembers: mayLackMembers, rollouts.active, &context)
        }
        if isInUse {
            outdated = roster.ready.first { rollouts.isOutdated(balancer: $0, context) }?.id
            if context.now >= planner.nextDecisionAt {
                decide(nodes, isActing: decides, &context)
            }
            if acts { reconcile(rollouts, &context) }
            if decides {
                MachineReturn.advance(planner, &roster, isUnused: isUnused(context), &context)
            }
        }
        let staying = nodes.filter { $0.state == .ready && roster[$0.name]?.isPlanned != false }
        let limits = acts && policy.balancers != nil ? connectionLimits : [:]
        relief.update(staying, limit: { limits[$0] ?? .infinity }, entry, &context)
        if context.settings.isDryRun || policy.mode == .dryRun {
            entry.forget()
        } else if leadership.keepsDNS(context) {
            let leaving = roster.instances.filter { !$0.isPlanned }.map(\.id.name)
            entry.update(
                nodes, withheld: relief.nodes.union(leaving), machine: cluster.ownMachine, roster,
                &context)
        }
        outer.mustShare = outer.mustShare || context.mustShare
        outer.effects += context.effects.filter { !$0.isRecord }
        return failures
    }

    /// The text of the alarm `scaler_launches_fail`, if it has a cause.
    mutating func updateShortage(alarm: String?, _ outer: ScalerContext) -> String? {
        guard isInUse else { return nil }
        let context = Self.context(outer)
        return shortage.update(
            goal(context), roster, startTime: policy.capacity.startTime(learned: planner.startTime),
            alarm: alarm, context)
    }

    private static func context(_ outer: ScalerContext) -> ScalerContext {
        var settings = outer.settings
        settings.namePrefix = LaunchedNode.balancerPrefix
        settings.isLaunchedShareGuessed = true
        settings.launchedShare = usualConnections * Double(NodeReport.Load.usualWeight)
        settings.choosesVersion = false
        settings.machine = nil
        // An unreachable balancer has no rooms to wait for, but may be rebooting.
        settings.lostFor = min(settings.lostFor, .seconds(120))
        return ScalerContext(settings: settings, now: outer.now)
    }

    private func goal(_ context: ScalerContext) -> Goal {
        var goal = Goal(planner.engine, roster, isRollingOut: false, context)
        goal.outdated = outdated
        return goal
    }

    /// The plan is for the smallest balancer. A larger one is overloaded only at its own share.
    private var connectionLimits: [String: Double] {
        guard let connectionsPlanned, let least = loads.values.map(\.limit).min() else {
            return [:]
        }
        return loads.mapValues { connectionsPlanned * Double($0.limit) / Double(least) }
    }

    private func isUnused(_ context: ScalerContext) -> (String) -> Bool {
        { [entry, now = context.now] in entry.isUnused($0, at: now) }
    }

    /// DNS gives each balancer the same share of the players, so the smallest one limits all of them.
    private mutating func withLoads(_ balancers: [ClusterState.Server], at now: Moment)
        -> [ClusterState.Server]
    {
        let present = Set(balancers.filter(\.state.isPresent).map(\.name))
        loads = loads.filter { present.contains($0.key) }
        planner.collector.keep(present)
        let capacity = loads.values.map { Double($0.limit) * CapacityLearner.usageMax }.min()
        return balancers.map { balancer in
            var node = balancer
            node.capacity = capacity
            node.share = capacity.map { $0 * Double(NodeReport.Load.usualWeight) }
            if let load = loads[node.name], now - load.at <= policy.guards.missing.staleAfter {
                node.rooms = load.connections
            }
            return node
        }
    }

    /// - Returns: the balancers of the rollout that have not started.
    private mutating func updateRoster(
        mayLackMembers: Bool, _ rollout: Rollout?, _ context: inout ScalerContext
    ) -> [FailedLaunch] {
        planner.engine.adjustTarget(
            roster.compareWithProvisioner(policy, RolloutRecord(), &context))
        var failures: [FailedLaunch] = []
        for index in roster.instances.indices.reversed() {
            switch roster.update(
                at: index, mayLackMembers: mayLackMembers, policy, rollout, &context)
            {
            case nil, .crashed: break
            case .becameReady(let instance):
                roster.backoff.countSuccess()
                planner.countStart(of: instance, at: context.now)
            case .launchFailed(let instance, let reason) where rollout?.isNew(instance) == true:
                failures.append((instance, reason))
            case .launchFailed(let instance, _): roster.countFailure(of: instance, policy, &context)
            case .released: planner.engine.adjustTarget(-1)
            }
        }
        return failures
    }

    private mutating func decide(
        _ nodes: [ClusterState.Server], isActing: Bool, _ context: inout ScalerContext
    ) {
        let goal = goal(context)
        var metrics = planner.measure(nodes, goal, roster, &context)
        roster.noteAbsentees(planner, context)
        metrics.serverLimit? *=
            (policy.balancers?.target ?? CapacityLearner.usageMax) / CapacityLearner.usageMax
        connectionsPlanned = metrics.serverLimit
        if isActing {
            planner.decide(metrics, present: goal.count(roster).planned, &context)
        } else {
            planner.engine.learn(metrics: metrics, at: context.now)
        }
    }

    private mutating func reconcile(_ rollouts: RolloutRecord, _ context: inout ScalerContext) {
        let goal = goal(context)
        failed.forgetDue(roster, &context)
        guard roster.inventory.isFresh(context) else { return }
        let reason = outdated.map { "replaces \($0), which is outdated" }
        let reconciler = Reconciler(
            goal: goal, release: rollouts.balancerVersion(context),
            reason: reason ?? planner.decisions.reason, rollout: rollouts.ofBalancers)
        reconciler.scale(&roster, &context)
        reconciler.drainRetired(&roster, &context)
        let surplus = goal.count(roster).planned - (goal.desired ?? 0)
        roster.advanceActions(surplus: surplus, isUnused: isUnused(context), &context)
    }

    // MARK: Takeover and the clock

    /// Nil while there is nothing to continue from.
    func state(at time: Moment) -> ScalerState? {
        guard isInUse || roster.serial > 0 else { return nil }
        var state = ScalerState(at: time, engine: planner.engine.state)
        state.store(roster, planner, shortage)
        return state
    }

    mutating func restore(_ state: ScalerState) {
        roster.restore(state)
        planner.restore(state)
        planner.engine.resume(state.engine)
        shortage = Shortage(since: state.shortSince)
    }

    mutating func startActing(at now: Moment) {
        planner.startActing(at: now)
        roster.startActing(at: now)
    }

    mutating func stopActing(_ context: inout ScalerContext) {
        roster.stopActing(&context)
        planner.stopActing()
        entry.forget()
        relief = BalancerRelief()
    }

    mutating func mapTimes(_ map: (Moment) -> Moment, _ context: ScalerContext) {
        roster.inventory.mapTimes(map, context)
        roster.actions.mapTimes(map)
        planner.mapTimes(map, context)
        failed.mapTimes(map)
    }
}

extension ScalerEffect {
    /// Whether the effect adds to the scaler's history, which covers only the servers.
    fileprivate var isRecord: Bool {
        if case .record = self { return true }
        if case .keep = self { return true }
        return false
    }
}
