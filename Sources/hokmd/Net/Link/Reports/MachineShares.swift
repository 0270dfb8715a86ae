package import ClusterModel
package import Core
internal import Gossip

/// Counts the seats of a machine once, although each of its servers offers what the whole machine has.
package struct MachineShares {
    private var shares: [NodeID: Double] = [:]

    /// - Parameter capacity: what a server offers; nil if it has not reported that.
    package init(_ members: [some MemberRecord], capacity: (NodeID) -> Int?) {
        let servers = members.filter { $0.status.isPresent && $0.metadata.machineSeats > 0 }
        for group in Dictionary(grouping: servers, by: \.metadata.machine).values {
            let offers = group.compactMap { capacity($0.id) }
            let total = offers.reduce(0, +)
            // An operator's own `capacity` counts for more than the estimate for the machine.
            let seats = max(Int(group[0].metadata.machineSeats), offers.max() ?? 0)
            guard total > seats else { continue }
            for server in group { shares[server.id] = Double(seats) / Double(total) }
        }
    }

    /// The part of a server's capacity for which its machine has the cores and the memory, up to 1.
    package subscript(server: NodeID) -> Double { shares[server] ?? 1 }
}
