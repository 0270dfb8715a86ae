package import Gossip

/// Distant regions, over which the nodes are spread in turn.
package struct Regions: Sendable {
    package let count: Int
    /// Between any two regions.
    package let roundTrip: Duration
    package let copies: NodeLocation.Copies

    package init(count: Int = 3, roundTrip: Duration, copies: NodeLocation.Copies = .other) {
        self.count = count
        self.roundTrip = roundTrip
        self.copies = copies
    }

    package func region(of node: Int) -> Int { node % count }

    /// Delays the world's packets, and sets the region of the nodes that are added to it.
    package func apply(to world: inout World) {
        world.network.regions = self
        world.zoneOfNode = {
            NodeLocation(region: "r\(region(of: $0))", zone: "z\($0 / count % 3)", copies: copies)
                .label
        }
    }
}
