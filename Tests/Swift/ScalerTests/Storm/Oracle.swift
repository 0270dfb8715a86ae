import Core
import Link
import Policy

@testable import Provisioners
@testable import Scaler

/// Checks the scalers' actions against the true state of the simulated servers, which no scaler
/// sees.
struct Oracle {
    private(set) var faults: [String] = []
    private let policy: ScalingPolicy
    /// When each action was last requested.
    private var asked: [ScalerAction.ID: Moment] = [:]
    private var chosen: Set<ScalerAction.ID> = []
    private var launches: [Moment] = []
    private var lastOut: Moment?
    /// When an instance last became ready. Instances that have failed since count too.
    private var lastReady: Moment?
    /// Whether a new scaler may lack what an earlier one did. The cooldown may then start again.
    var scalersChange = false
    /// How often each kind of event occurred. A run without events proves nothing.
    private(set) var counts: [String: Int] = [:]

    init(policy: ScalingPolicy) {
        self.policy = policy
    }

    private mutating func expect(
        _ condition: Bool, _ what: String, _ now: Moment
    ) {
        guard !condition, faults.count < 5 else { return }
        faults.append("\((now - monday).inSeconds) s: \(what)")
    }

    mutating func note(_ action: ScalerAction, by node: Stage.Node, at stage: Stage) {
        let now = stage.now
        counts[action.id.kind.rawValue, default: 0] += 1
        expect(node.audited.contains(action.id), "\(action.id) is not in the audit log", now)
        expect(
            InstanceID(action.id.subject).serial(prefix: "auto-") != nil,
            "\(action.id) targets a server that no scaler launched", now)
        let isFirst = asked.updateValue(now, forKey: action.id) == nil
        switch action.id.kind {
        case .launch:
            launches.removeAll { now - $0 >= .seconds(60) }
            launches.append(now)
            expect(launches.count <= 50, "\(launches.count) launches in a minute", now)
            // A rollout launches servers beyond the target.
            if ["rollout of", "rollback of"].contains(where: action.reason.hasPrefix) { return }
            guard isFirst, let target = node.machine.engine.state.target else { return }
            // Instances that the scaler has begun to remove don't count, even if the request has
            // not reached them. Neither does a server on standby, which takes no rooms.
            let leaving = Set(
                node.machine.report.instances.filter {
                    $0.state == .draining || $0.state == .stopping
                }.map(\.id.name))
            let settled = stage.fakeCluster.servers.values.count {
                $0.isManaged && $0.phase == .ready && $0.cutSince == nil && $0.role != .standby
                    && !stage.fakeCluster.failing.contains($0.version) && !leaving.contains($0.name)
                    && now - ($0.readySince ?? now) >= .seconds(15)
            }
            expect(
                settled < min(target, policy.limits.max),
                "\(action.id) (\(action.reason)) though \(settled) of \(target) serve: "
                    + "\(node.machine.report.instances.map { "\($0.id) \($0.state)" })", now)
        case .drain, .terminate, .rollBack: break
        }
    }

    /// Checks an action against what the scaler saw when it chose the action.
    mutating func noteAudit(_ action: ScalerAction, by node: Stage.Node, at stage: Stage) {
        guard chosen.insert(action.id).inserted else { return }
        if action.id.kind == .launch, !action.reason.hasPrefix("rollout of") {
            checkBackoff(action, node.machine, at: stage)
        }
        // Servers that the scaler had given up were no part of the count before.
        let isGivenUp = ["taken back", "out of reach"].contains { action.reason.hasPrefix($0) }
        guard action.id.kind == .drain, !isGivenUp else { return }
        let members = stage.fakeCluster.cluster(at: stage.now)
        let ready = members.filter { $0.name != "all" && $0.state == .ready }.map(\.name)
        guard ready.contains(action.id.subject) else { return }
        expect(
            ready.count > policy.limits.min,
            "\(action.id) (\(action.reason)) leaves \(ready.count - 1)", stage.now)
    }

    /// Expects no launch within the first backoff time after a failed one. An exception is a launch
    /// after an instance became ready, or after a version was found to be bad.
    private mutating func checkBackoff(
        _ action: ScalerAction, _ machine: ScalerMachine, at stage: Stage
    ) {
        guard !scalersChange, machine.state.backoff.failures > 0,
            let failedAt = machine.state.backoff.failedAt
        else { return }
        let isHeartened =
            lastReady.map { $0 >= failedAt } ?? false
            || machine.state.instances.contains { $0.phase == .ready && $0.since >= failedAt }
            || machine.state.versions.records.contains {
                $0.standing == .bad && $0.since >= failedAt
            }
        let wait = stage.now - failedAt
        expect(
            isHeartened || wait >= policy.guards.failed.backoff.first,
            "\(action.id) \(wait.inSeconds) s after a failure", stage.now)
    }

    /// Expects that an action that is reported as done has really been done.
    mutating func noteOutcome(
        of action: ScalerAction, _ outcome: ScalerAction.Outcome, at stage: Stage
    ) {
        guard outcome == .done else { return }
        counts["\(action.id.kind.rawValue) done", default: 0] += 1
        let server = stage.fakeCluster.servers[action.id.subject]
        let isSo =
            switch action.id.kind {
            case .launch: server != nil
            case .drain: server.map { [.draining, .left, .dead].contains($0.phase) } ?? true
            case .terminate: server.map { !$0.isListed && $0.deadSince != nil } ?? true
            case .rollBack: false
            }
        expect(isSo, "\(action.id) is reported as done, and is not", stage.now)
    }

    mutating func noteEnd(by action: ScalerAction, of server: FakeCluster.Server?, at stage: Stage)
    {
        guard let server else { return }
        counts["ended", default: 0] += 1
        // The provisioner can't know that a server became ready again while the call was on its
        // way.
        if let since = server.readySince, let asked = asked[action.id], since >= asked { return }
        expect(server.rooms == 0, "\(server.name) was ended with \(server.rooms) rooms", stage.now)
    }

    mutating func note(_ decision: Decision, by node: Stage.Node, at stage: Stage) {
        // The limits count all servers, also one that another scaler has launched and no list has shown yet.
        let others = decision.input.metrics.external.withinLimits
        let known = node.machine.roster.instances.map(\.id.name)
        let unknown = stage.fakeCluster.sorted.count {
            $0.isManaged && $0.phase != .left && !known.contains($0.name)
        }
        expect(others <= unknown, "\(others) other servers are counted", stage.now)
        expect(
            (policy.limits.min...policy.limits.max).contains(decision.target + others),
            "a target of \(decision.target) beside \(others)", stage.now)
        guard node.machine.isActing, decision.target != decision.current else { return }
        if decision.target > decision.current { lastOut = stage.now }
        if decision.target < decision.current {
            counts["in", default: 0] += 1
            guard !scalersChange, let lastOut else { return }
            expect(
                stage.now - lastOut >= .seconds(20),
                "in \((stage.now - lastOut).inSeconds) s after out", stage.now)
        }
    }

    mutating func note(_ rollout: RolloutStatus, at stage: Stage) {
        counts[rollout.phase.rawValue, default: 0] += 1
        expect(
            rollout.phase != .completed || !stage.fakeCluster.failing.contains(rollout.version),
            "the failing version \(rollout.version) was rolled out", stage.now)
    }

    mutating func look(at stage: Stage) {
        let running = stage.fakeCluster.servers.values.count { $0.isManaged && $0.isListed }
        let sets = policy.rollout == nil ? 2 : 3
        expect(running <= sets * policy.limits.max + 6, "\(running) instances run", stage.now)
        let ready = stage.nodes.flatMap { $0.machine.state.instances }.filter { $0.phase == .ready }
        lastReady = ready.map(\.since).max().map { max($0, lastReady ?? $0) } ?? lastReady
    }

    /// Checks the state at the end of a time without faults.
    mutating func conclude(_ stage: Stage) {
        let now = stage.now
        let acting = stage.nodes.filter(\.machine.isActing).map(\.number)
        expect(acting == [1], "scalers \(acting) act", now)
        guard let node = stage.nodes.first(where: \.machine.isActing) else { return }
        let target = node.machine.engine.state.target
        expect(target == 3, "the target is \(target ?? -1)", now)
        let managed = stage.fakeCluster.servers.values.filter { $0.isManaged && $0.isListed }
        let serving = managed.filter { $0.phase == .ready }
        expect(serving.count == 3, "\(serving.map(\.name).sorted()) serve", now)
        expect(
            managed.count == serving.count,
            "\(managed.map { "\($0.name) \($0.phase)" }.sorted()) run, roster \(node.machine.report.instances.map { "\($0.id) \($0.state)" })",
            now)
        let rollouts = node.machine.state.rollouts
        expect(rollouts.active == nil, node.machine.report.rollout?.text ?? "", now)
        expect(
            serving.allSatisfy { $0.role == nil || $0.role == .active }, "a server kept its role",
            now)
        if let version = rollouts.version, !scalersChange {
            let versions = Set(serving.map(\.version))
            expect(versions == [version], "\(versions) serve instead of \(version)", now)
        }
        let bad = node.machine.state.versions.records.filter { $0.standing == .bad }.map(\.version)
        expect(!serving.contains { bad.contains($0.version) }, "a bad version serves", now)
        expect(
            node.machine.report.alarms.allSatisfy {
                $0 == .scalerForeignInstances || $0 == .scalerBadRelease
            },
            "alarms \(node.machine.report.alarms)", now)
    }
}
