internal import Core
internal import Gossip

/// The drains that operators ordered on this node within the last seconds. Until gossip reports
/// that a server is draining, the other nodes still count on it. This list prevents several quick
/// orders from draining all servers.
struct DrainOrders {
    enum Answer: Equatable {
        case ordered
        /// No room can move, because too few voters are reachable to agree on a new view.
        case noMajority
        /// No other server remains to take over the rooms.
        case noOtherServer
    }

    private struct Order {
        var instance: UInt64
        var time: ContinuousClock.Instant
    }

    private var orders: [NodeID: Order] = [:]

    /// How long an order counts. This is far longer than gossip needs: a server that has not
    /// reported its drain by then did not receive the order.
    private static let noticeTimeMax = Duration.seconds(10)

    mutating func order(
        _ server: ClusterMember, in snapshot: ClusterSnapshot, now: ContinuousClock.Instant
    ) -> Answer {
        guard snapshot.seesMajority else { return .noMajority }
        orders = orders.filter { now - $0.value.time < Self.noticeTimeMax }
        let hasOtherServer = snapshot.view?.servers.contains { other in
            guard other.id != server.id, other.state == .serving, let member = snapshot[other.id]
            else { return false }
            return member.status.isPresent && member.instance == other.instance
                && member.state != .draining && orders[other.id]?.instance != other.instance
        }
        guard hasOtherServer ?? false else { return .noOtherServer }
        orders[server.id] = Order(instance: server.instance, time: now)
        return .ordered
    }
}
