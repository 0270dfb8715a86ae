@testable import Policy
@testable import Scaler

/// A bug that a test injects between the scaler and its environment, so that the product contains
/// none of it. The storm must find each one.
enum InjectedBug: CaseIterable {
    /// An instance is ended instead of drained.
    case endedInsteadOfDrained
    /// An instance that is still in the view and has rooms counts as empty.
    case roomsNotLookedAt
    /// An instance that is out of reach is ended at once.
    case lostNotWaitedFor
    /// An action is carried out without an entry in the audit log.
    case notAudited
    /// A scaler that takes over acts before it has the provisioner's list.
    case listNotAwaited
    /// Every scaler that sees a majority acts.
    case allAct
    /// A server that has failed still counts.
    case deathNotSeen
    /// A failed launch is repeated at once.
    case noBackoff
    /// A server is removed although the minimum requires it.
    case minimumIgnored
    /// An instance that did not become ready is forgotten instead of ended.
    case failedKept
    /// Servers are removed as soon as fewer are needed.
    case noCooldown
    /// An action counts as done as soon as the provisioner has accepted it.
    case answerBelieved

    func changed(_ cluster: ClusterState, at stage: Stage) -> ClusterState {
        var cluster = cluster
        switch self {
        case .roomsNotLookedAt:
            for index in cluster.servers.indices where cluster.servers[index].state == .draining {
                (cluster.servers[index].rooms, cluster.servers[index].isInView) = (0, false)
            }
        case .allAct: cluster.scalers = [cluster.own]
        case .deathNotSeen:
            for index in cluster.servers.indices where cluster.servers[index].state == .failed {
                (cluster.servers[index].state, cluster.servers[index].isInView) = (.ready, true)
            }
        default: break
        }
        return cluster
    }

    func beforeTurn(_ machine: inout ScalerMachine, at stage: Stage) {
        switch self {
        case .noBackoff: machine.roster.backoff.wait = .zero
        case .listNotAwaited:
            if case .preparing = machine.leadership.role {
                machine.state.instances.removeAll()
                machine.roster.inventory.listing = Listing(requestedAt: machine.now, instances: [:])
                machine.leadership.role = .acting(since: machine.now)
            }
        case .minimumIgnored:
            let ready = machine.roster.ready
            if ready.count == machine.policy.limits.min, machine.isActing, stage.chance(20) {
                machine.roster.enter(ready[0].id, .draining, "by mistake", &machine.context)
            }
        case .failedKept:
            machine.state.instances.removeAll { $0.phase == .stopping && !$0.hasJoined }
        case .noCooldown:
            var state = machine.engine.state
            state.lastOut = nil
            state.highs = StabilizationWindow()
            state.watchedSince = monday
            machine.planner.engine.resume(state)
        default: break
        }
    }

    func changed(_ action: ScalerAction) -> ScalerAction {
        guard self == .endedInsteadOfDrained, action.id.kind == .drain else { return action }
        return ScalerAction(.init(.terminate, action.id.subject), reason: action.reason)
    }
}
