internal import Core

/// Moves players from overloaded balancers to emptier ones, since a new balancer gets only new players by itself.
///
/// A page chooses its next balancer by the DNS or the load balancer. So all overloaded balancers are first withheld
/// there, and then ask as many players to move as they have above the mean.
struct BalancerRelief: Sendable {
    /// The balancers that are being relieved.
    private(set) var nodes: Set<String> = []
    private var orderedAt: Moment?

    /// Smaller differences are not worth the handshakes of the moves.
    private static let aboveMeanMin = 1.2
    /// The time that a load balancer may take to notice a failing `/readyz`.
    private static let noticeTime = Duration.seconds(30)
    /// A balancer moves any number of players within this time.
    private static let moveTime = Duration.seconds(45)

    /// - Parameters:
    ///   - balancers: the ready ones that are to stay.
    ///   - limit: the connections that the policy plans for the one of this name.
    mutating func update(
        _ balancers: [ClusterState.Server], limit: (String) -> Double, _ entry: PlayerEntry,
        _ context: inout ScalerContext
    ) {
        let now = context.now
        let loads = balancers.compactMap { node in
            node.rooms.map { (name: node.name, count: Double($0)) }
        }
        let mean = loads.reduce(0) { $0 + $1.count } / Double(max(loads.count, 1))
        let delay = entry.plan == nil ? Self.noticeTime : .zero
        let isOver = orderedAt.map { !(.zero..<delay + Self.moveTime).contains(now - $0) } ?? false
        if isOver || loads.allSatisfy({ nodes.contains($0.name) }) { self = BalancerRelief() }
        guard orderedAt == nil else { return }
        nodes = Set(
            loads.filter { $0.count > max(limit($0.name), mean * Self.aboveMeanMin) }.map(\.name))
        guard !nodes.isEmpty, nodes.allSatisfy({ entry.isUnused($0, at: now) }) else { return }
        orderedAt = now
        for load in loads.sorted(by: { $0.name < $1.name }) where nodes.contains(load.name) {
            context.effects.append(
                .movePlayers(Int(load.count - mean), from: load.name, after: delay))
        }
    }
}
