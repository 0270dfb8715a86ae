internal import Core

/// Decides which cluster a node without a view joins, and how long it searches for that cluster
/// before it continues a stored single-node cluster.
struct ClusterSearch: Sendable {
    /// The stored cluster that is set aside during the search.
    private(set) var singleNode: SingleNodeState?
    /// When the node gives up the search and continues `singleNode`.
    private(set) var deadline = Instant.never
    private let duration: Duration
    /// The addresses of the nodes that this node is configured to join.
    private var seeds: [Address] = []

    init(singleNode: SingleNodeState?, duration: Duration) {
        self.singleNode = singleNode
        self.duration = duration
    }

    /// Starts the time in which the seeds can send their view.
    mutating func start(now: Instant) {
        if singleNode != nil { deadline = now.advanced(by: duration) }
    }

    /// The search does not time out until the addresses of all seeds have been looked up.
    mutating func setSeeds(_ addresses: [Address], areAll: Bool, now: Instant) {
        seeds = addresses
        if !areAll {
            deadline = .never
        } else if deadline == .never {
            start(now: now)
        }
    }

    mutating func end() {
        singleNode = nil
        deadline = .never
    }

    /// Whether this node, which has no view yet, may adopt views of this lineage. If gossip
    /// connects several clusters that were founded separately, the node joins the one that the
    /// configured addresses belong to.
    func mayJoin(_ lineage: UInt64, evidence: Evidence) -> Bool {
        let theirs = evidence.present.filter { seeds.contains($0.address) }.map(\.metadata.lineage)
        return theirs.allSatisfy { $0 == 0 } || theirs.contains(lineage)
    }
}

/// The stored view of a cluster that consists of this node alone, set aside while the node searches
/// for the cluster that it is configured to join.
///
/// A node that was once started without addresses to join has founded such a cluster.
struct SingleNodeState: Sendable {
    let view: View
    let voter: Voter

    /// Returns nil if the view lists other nodes, or if a later view with other nodes may have been
    /// chosen.
    init?(_ stored: Promises, of id: NodeID) {
        guard let view = stored.view, stored.voter.accepted == nil,
            view.servers.allSatisfy({ $0.id == id }),
            view.voters.members.allSatisfy({ $0.node == id })
        else { return nil }
        self.view = view
        voter = stored.voter
    }
}
