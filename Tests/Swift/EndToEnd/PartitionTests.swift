import Load
import NIOCore
import Testing

@testable import EndToEndSupport

extension EndToEnd {
    /// Tests of network partitions between processes. Each node has its own network namespace, as
    /// on a separate machine.
    @Suite(
        .serialized,
        .enabled("needs root and network namespaces") { await VirtualNetwork.isAllowed })
    struct Partitions {
        /// Cuts these connections until `isSeen` holds, and for one more second. Then the network
        /// is restored and every client has to play on.
        private func part(
            _ directions: (Fleet) -> [(source: Node, target: Node)], until isSeen: (Fleet) -> Bool
        ) async throws {
            var options = SimulatedClients.Options()
            options.tables = 5
            let network = try await VirtualNetwork()
            try await withStorm(options, network: network) { storm in
                let directions = directions(storm.fleet)
                for way in directions { try await network.cut(way.source, to: way.target) }
                try await until("somebody sees that the network is cut") { isSeen(storm.fleet) }
                try await pause(.seconds(1))
                for way in directions { try await network.connect(way.source, to: way.target) }
                try await storm.fleet.waitForStableView(within: .seconds(60))
                try await storm.clients.waitForMoves()
            }
        }

        /// The connections between one node and the others, in both directions.
        private func around(_ node: Node, _ others: [Node]) -> [(source: Node, target: Node)] {
            others.filter { $0 !== node }.flatMap { [(node, $0), ($0, node)] }
        }

        @Test func `a server is cut off from all, and its rooms go on elsewhere`() async throws {
            try await part {
                around($0.servers[1], $0.running)
            } until: {
                $0.balancers[0].view?.servers == 2
                    && $0.servers[1].hasLogged("majority", "seen=false")
            }
        }

        @Test func `a balancer is cut off from all, and its players are held`() async throws {
            try await part {
                around($0.balancers[0], $0.running)
            } until: {
                $0.balancers[0].hasLogged("majority", "seen=false")
            }
        }

        @Test func `the two halves of a partition never both continue a room`()
            async throws
        {
            try await part { fleet in
                let half = [fleet.balancers[1], fleet.servers[2]]
                return half.flatMap { node in
                    around(node, fleet.running.filter { other in !half.contains { $0 === other } })
                }
            } until: {
                $0.balancers[0].view?.servers == 2
                    && $0.balancers[1].hasLogged("majority", "seen=false")
            }
        }

        @Test func `a server can receive but not send`() async throws {
            try await part { fleet in
                let mute = fleet.servers[0]
                return fleet.running.filter { $0 !== mute }.map { (mute, $0) }
            } until: {
                $0.balancers[0].view?.servers == 2
            }
        }

        @Test func `a balancer can send but not receive, and its players are held`()
            async throws
        {
            try await part { fleet in
                let deaf = fleet.balancers[0]
                return fleet.running.filter { $0 !== deaf }.map { ($0, deaf) }
            } until: {
                $0.balancers[0].hasLogged("majority", "seen=false")
            }
        }
    }
}
