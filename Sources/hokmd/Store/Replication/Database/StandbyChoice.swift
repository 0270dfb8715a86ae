internal import ClusterModel
internal import Core
internal import StoreMessages

/// Decides which nodes the next view lists for a store in a database, and which of them is the primary.
struct StandbyChoice {
    private let list: StoreView
    private let view: View
    private let roster: StoreRoster
    /// The present nodes that are known to have a database.
    private var nodes: [NodeID: (instance: UInt64, isUsable: Bool)] = [:]
    /// Whether a listed node's first report may still come.
    private let isEarly: Bool

    /// By this time the others report a database that is down for all, so that this changes no view.
    private static let unreachedMax = DatabaseWatch.freshFor * 2

    init(_ list: StoreView, in view: View, listeningSince: Instant, _ turn: StoreTurn) {
        self.list = list
        self.view = view
        roster = turn.roster
        isEarly = turn.now < listeningSince + DatabaseWatch.silenceMax
        for (node, (report, time)) in turn.database.reports
        where roster.isPresent(node) && roster.nodes[node]?.instance == report.instance {
            let isUsable = report.isUsable && turn.now < time + DatabaseWatch.freshFor
            nodes[node] = (report.instance, isUsable)
        }
        let since = max(turn.database.reachedAt, listeningSince)
        nodes[turn.own.id] = (turn.own.instance, turn.now < since + Self.unreachedMax)
    }

    /// - Parameter isConfirmed: whether the database is known to be this cluster's store. Until then the listed
    ///   disks may be, so the list only changes its order.
    func next(isConfirmed: Bool) -> [StoreView.Replica] {
        let listed = list.replicas.map(\.node)
        let candidates = listed + (isConfirmed ? nodes.keys.sorted() : [])
        let primary =
            candidates.filter {
                $0 == listed[0] || nodes[$0] != nil && !roster.isExcluded($0, from: view)
            }.min { rank(of: $0) < rank(of: $1) } ?? listed[0]
        var next = list
        if isConfirmed {
            let desired = ReplicaChoice(list, in: view, roster) {
                nodes[$0] != nil || isEarly && listed.contains($0)
            }.desired
            // The last nodes stay listed when they stop. A primary is removed by the next one, which shows
            // that this one runs.
            var chosen: [NodeID] = []
            for node in [primary] + (desired.isEmpty ? listed : desired + [listed[0]])
            where !chosen.contains(node) && chosen.count < StoreView.replicasMax {
                chosen.append(node)
            }
            let ordered = listed.filter(chosen.contains) + chosen.filter { !listed.contains($0) }
            next.replicas = ordered.compactMap { node in
                nodes[node].map { .init(node: node, instance: $0.instance, state: .current) }
                    ?? list.replica(node)
            }
        }
        next.promote(primary)
        return next.replicas
    }

    /// Of equal nodes the earlier one wins, so that the primary stays.
    private func rank(of node: NodeID) -> (Int, Int, Int) {
        (
            roster.isLeaving(node) ? 1 : 0, nodes[node]?.isUsable == true ? 0 : 1,
            roster.nodes[node]?.hasWebhook == true ? 0 : 1
        )
    }
}
