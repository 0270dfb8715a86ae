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
