internal import Core

/// Decides which cluster a node without a view joins, and how long it searches for that cluster before it
/// founds one, or continues a stored single-node cluster.
///
/// A node that would be alone searches if other nodes may have its key. It may have lost its files, or got
/// older ones, while its cluster runs on. That cluster contacts it several times a second.
struct ClusterSearch: Sendable {
    /// The stored cluster that is set aside during the search.
    private(set) var singleNode: SingleNodeState?
    private(set) var isRunning: Bool
    /// When the node gives up the search.
    private(set) var deadline = Instant.never
    private let duration: Duration
    /// The addresses of the nodes that this node is configured to join.
    private var seeds: [Address] = []

    init(_ configuration: ViewMachine.Configuration, stored: Promises) {
        duration = configuration.timing.clusterSearch
        singleNode =
            configuration.mayHavePeers ? SingleNodeState(stored, of: configuration.id) : nil
        let foundsAlone = stored.view == nil && configuration.founders == 1
        isRunning = singleNode != nil || configuration.mayHavePeers && foundsAlone
    }

    /// Starts the time in which other nodes can send their view.
    mutating func start(now: Instant) {
        if isRunning { deadline = now.advanced(by: duration) }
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
        isRunning = false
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
/// for a larger one.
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
