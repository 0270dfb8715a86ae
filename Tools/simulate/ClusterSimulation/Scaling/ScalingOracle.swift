internal import Core
internal import Gossip
internal import Policy
internal import Provisioners
internal import Scaler
internal import Simulation

/// Checks the actions of scalers against the real state of the simulated cluster, which the scalers
/// can't see.
final class ScalingOracle {
    /// The first violation.
    private(set) var fault: String?
    /// The number of actions of each kind. A run without actions proves nothing.
    private(set) var counts: [ScalerAction.Kind: Int] = [:]
    /// Drains of serving servers because fewer were needed.
    private(set) var spared = 0
    private let policy: ScalingPolicy
    private var launches: Set<ScalerAction.ID> = []
    private var auditedActions: Set<ScalerAction.ID> = []
    /// When each scaler last raised its target, by its own clock, and since when it has been active
    /// without interruption.
    private var lastOut: [ObjectIdentifier: (at: Moment, actingSince: Instant)] = [:]

    /// The policy's `hold`: the target may drop only after fewer servers were enough for this time.
    private static let hold = Duration.seconds(10)
    /// Two scalers that see the cluster differently may both be active for this time. They request
    /// the same actions then.
    private static let overlapMax = Duration.seconds(8)

    init(_ policy: ScalingPolicy) {
        self.policy = policy
    }

    func expect(_ condition: Bool, _ text: @autoclosure () -> String) {
        if !condition, fault == nil { fault = text() }
    }

    // MARK: Actions of scalers

    func checkAudit(_ action: ScalerAction, by scaler: SimulatedScaler) {
        guard auditedActions.insert(action.id).inserted, action.id.kind == .drain else { return }
        // Only drains that reduce the number of servers are checked. Others remove servers that did
        // not count any more.
        let isScaleIn = !["taken back", "out of reach", "drained", "it ", "found"].contains {
            action.reason.hasPrefix($0)
        }
        guard isScaleIn else { return }
        spared += 1
        let ready = scaler.machine.report.instances.count { $0.state == .ready }
        expect(
            ready >= policy.limits.min,
            "\(scaler.name): \(action.id) (\(action.reason)) leaves \(ready)")
    }

    func check(_ action: ScalerAction, by scaler: SimulatedScaler, in cloud: Cloud) {
        counts[action.id.kind, default: 0] += 1
        expect(
            scaler.audited.contains(action.id) || cloud.bug == .endedInsteadOfDrained,
            "\(scaler.name): \(action.id) is not in its audit log")
        expect(
            InstanceID(action.id.subject).serial(prefix: "auto-") != nil,
            "\(scaler.name): \(action.id) targets a server that no scaler launched")
        for other in cloud.scalers.values
        where other !== scaler && other.performed.contains(action.id) {
            guard let one = scaler.actingSince, let two = other.actingSince else { continue }
            let overlap = max(one, two).duration(to: cloud.now)
            expect(
                overlap < Self.overlapMax,
                "\(scaler.name) and \(other.name) both do \(action.id), and act for \(overlap)")
        }
        guard action.id.kind == .launch, launches.insert(action.id).inserted else { return }
        if cloud.keepsState {
            let saved = cloud.savedState(of: scaler.index)?.instances ?? []
            expect(
                saved.contains { $0.id == action.instance },
                "\(scaler.name): \(action.id) started before the instance was saved")
        }
        let ready = scaler.machine.report.instances.count { $0.state == .ready }
        expect(ready < policy.limits.max, "\(scaler.name): \(action.id) though \(ready) serve")
    }

    func check(_ decision: Decision, by scaler: SimulatedScaler) {
        expect(
            (policy.limits.min...policy.limits.max).contains(decision.target),
            "\(scaler.name): a target of \(decision.target)")
        // An adopted server may raise the count above the limit, which no hold delays.
        let current = min(decision.current, policy.limits.max)
        guard let since = scaler.actingSince, decision.target != current else { return }
        let key = ObjectIdentifier(scaler)
        guard decision.target < current else {
            lastOut[key] = (decision.time, since)
            return
        }
        guard let last = lastOut[key], last.actingSince == since else { return }
        let wait = decision.time - last.at
        expect(wait >= Self.hold, "\(scaler.name): scaled in \(wait) after scaling out")
    }

    // MARK: Results

    /// Checks an instance that is about to be ended. It must have no rooms, and no view may give it any.
    func checkTermination(of name: String, at index: Int, holding rooms: Int, in world: World) {
        expect(rooms == 0, "\(name) (n\(index)) is ended with \(rooms) rooms")
        let state = world.viewCheck.latest?.server(world.nodes[index].id)?.state
        expect(state != .serving, "\(name) (n\(index)) is ended while it serves")
    }

    func checkInstanceCount(of cloud: Cloud, in world: World) {
        let present = cloud.present(in: world).count
        expect(present <= 2 * policy.limits.max + 2, "\(present) instances exist")
    }

    /// Checks that the cluster has reached the target after a time without faults.
    func conclude(_ cloud: Cloud, in world: World) {
        let eligible = cloud.scalers.values.filter { scaler in
            world.nodes[scaler.index].isUp && world.nodes[scaler.index].lifecycle == .staying
        }
        guard !eligible.isEmpty else { return }
        let acting = eligible.filter(\.machine.isActing)
        expect(acting.count == 1, "\(acting.map(\.name).sorted()) act, of \(eligible.count)")
        guard let scaler = acting.first else { return }
        expect(
            scaler.id == eligible.map(\.id).min(),
            "\(scaler.name) acts, and is not the lowest that can")
        let wanted = 2
        let target = scaler.machine.report.target
        let reason = scaler.machine.report.decisions.last?.line ?? "no decision"
        expect(target == wanted, "the target is \(target ?? -1): \(reason)")
        // An instance that only the provisioner lists may still run rooms together with their
        // successors. It remains while these wait for it, and is not counted here.
        let lost = scaler.machine.report.instances.filter { $0.state == .lost }.map(\.id.name)
        let present = cloud.present(in: world)
        let serving = present.filter { name in
            guard let index = cloud.instances[name] ?? nil else { return false }
            let node = world.nodes[index]
            return node.isUp && node.lifecycle == .staying
                && world.viewCheck.latest?.server(node.id)?.state == .serving
        }
        let roster = scaler.machine.report.instances.map { "\($0.id) \($0.state.rawValue)" }
        expect(
            serving.count == wanted && present.count { !lost.contains($0) } == wanted,
            "of \(present.map { cloud.describe($0, in: world) }) serve \(serving), "
                + "the roster has \(roster)")
        let cordoned = world.viewCheck.latest?.store?.cordoned ?? []
        for node in world.nodes where node.isUp {
            expect(!cordoned.contains(node.id), "n\(node.index) is fenced, and still runs")
        }
        expect(scaler.machine.report.alarms.isEmpty, "alarms \(scaler.machine.report.alarms)")
    }
}
