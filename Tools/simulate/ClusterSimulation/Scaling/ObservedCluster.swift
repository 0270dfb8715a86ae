internal import Core
internal import Gossip
internal import Link
internal import Scaler
internal import Simulation

/// The members, the view and the load reports that a simulated scaler has received.
struct ObservedCluster {
    private(set) var own: Gossip.Member
    private(set) var members: [NodeID: Gossip.Member]
    var loads: [NodeID: (load: NodeReport.Load, at: Instant)] = [:]
    private var view: View?
    private var seesMajority = false
    private var isIsolated = false

    init(own: Gossip.Member) {
        self.own = own
        members = [own.id: own]
    }

    /// - Returns: whether the input was a change of the cluster.
    mutating func apply(_ input: ActorInput) -> Bool {
        switch input {
        case .view(let view): self.view = view
        case .member(let member):
            members[member.id] = member
            if member.id == own.id { own = member }
        case .reachability(let seesMajority, let isIsolated):
            self.seesMajority = seesMajority
            self.isIsolated = isIsolated
        default: return false
        }
        return true
    }

    func state(at now: Instant) -> ClusterState {
        var state = ClusterState(
            own: own, members: members.values.sorted { $0.id < $1.id }, view: view,
            seesMajority: seesMajority, isIsolated: isIsolated, latestLoad: { loads[$0]?.load },
            recentLoad: { server, ageMax in
                loads[server].flatMap { $0.at.duration(to: now) <= ageMax ? $0.load : nil }
            })
        // So that the policy's limits apply to launched servers only.
        for index in state.servers.indices { state.servers[index].isCombined = true }
        return state
    }
}
