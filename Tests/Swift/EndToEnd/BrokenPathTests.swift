import Core
import Load
import NIOCore
import Testing

@testable import EndToEndSupport

extension EndToEnd {
    /// Tests of firewalls and paths that stay broken while gossip reports all nodes as alive.
    @Suite(
        .serialized,
        .enabled("needs root and network namespaces") { await VirtualNetwork.isAllowed })
    struct BrokenPaths {
        private func withPlayers(
            servers: Int = 3, all: Int = 0, _ body: (Storm, VirtualNetwork) async throws -> Void
        ) async throws {
            var options = SimulatedClients.Options()
            options.tables = 4
            options.think = .milliseconds(200)...(.milliseconds(400))
            let network = try await VirtualNetwork()
            try await withStorm(options, servers: servers, all: all, network: network) {
                try await body($0, network)
            }
        }

        /// The running games continue, and the players of four new tables get seats.
        private func expectProgress(_ storm: Storm) async throws {
            try await storm.clients.waitForMoves()
            try await storm.clients.grow(to: 8)
            try await storm.clients.waitForMoves()
        }

        @Test func `a new server with a closed link port holds up nothing and gets no vote`()
            async throws
        {
            try await withPlayers(servers: 2) { storm, network in
                let view = storm.fleet.running[0].view
                try await network.drop("tcp dport 7947", at: "s3")
                try await storm.fleet.start(.server, flags: ["--link", "0.0.0.0:7947"])
                try await expectProgress(storm)
                for node in storm.fleet.running {
                    try await network.waitForAlarm(
                        "link port of s3 at [0-9.]*:7947: no answer", at: node)
                }
                #expect(storm.fleet.running[0].view == view)
                try await network.openFirewall(of: "s3")
                try await storm.fleet.waitForStableView()
            }
        }

        @Test func `rooms run again while packets from one server to another vanish`()
            async throws
        {
            try await withPlayers { storm, network in
                let (first, second) = (storm.fleet.servers[0], storm.fleet.servers[1])
                let balancer = storm.fleet.balancers[0]
                try await network.cut(second, to: first)
                try await until("a view without one of the two") { balancer.view?.servers == 2 }
                try await expectProgress(storm)
                for ends in [
                    "s1 can.t reach the link port of s2", "s2 can.t reach the link port of s1",
                ] {
                    try await network.waitForAlarm(ends, at: balancer)
                }
                #expect(balancer.view?.servers == 2)
                try await network.connect(second, to: first)
                try await storm.fleet.waitForStableView()
            }
        }

        @Test func `a broken path is also found between servers that seldom ping each other`()
            async throws
        {
            try await withPlayers(servers: 4) { storm, network in
                let ring = storm.fleet.servers.sorted {
                    NodeID(name: $0.name) < NodeID(name: $1.name)
                }
                try await network.cut(ring[2], to: ring[0])
                // Their silence alone would end the links after 30 s.
                try await until("a view without one of the two", within: .seconds(20)) {
                    storm.fleet.balancers[0].view?.servers == 3
                }
                try await expectProgress(storm)
            }
        }

        @Test func `rooms run again while large packets from a balancer to a server vanish`()
            async throws
        {
            try await withPlayers { storm, network in
                let (balancer, server) = (storm.fleet.balancers[0], storm.fleet.servers[0])
                try await network.drop("ip saddr \(balancer.host) meta length gt 1300", at: "s1")
                try await network.waitForAlarm(
                    "b1 can.t reach the link port of s1.*MTU", at: server)
                try await until("a view without s1") { balancer.view?.servers == 2 }
                try await expectProgress(storm)
            }
        }

        @Test func `players of all nodes play on while two nodes in mode all are cut apart`()
            async throws
        {
            try await withPlayers(all: 3) { storm, network in
                let nodes = storm.fleet.running
                try await network.cut(nodes[1], to: nodes[0])
                try await until("a view with the third only") { nodes[2].view?.servers == 1 }
                try await expectProgress(storm)
            }
        }

        @Test func `a server behind mapped ports takes rooms`() async throws {
            try await withPlayers(servers: 1) { storm, network in
                try await network.shell(
                    """
                    nft 'add table ip mapping; add chain ip mapping in { type nat hook prerouting priority -100; }
                    add rule ip mapping in udp dport 17946 redirect to :7946
                    add rule ip mapping in tcp dport 17946 redirect to :7946
                    add rule ip mapping in tcp dport 17947 redirect to :7947'
                    """, at: "s2")
                try await network.drop(
                    "meta l4proto { tcp, udp } ct state new ct original proto-dst { 7946, 7947 }",
                    at: "s2")
                try await storm.fleet.start(
                    .server,
                    flags: [
                        "--gossip", "0.0.0.0:7946", "--link", "0.0.0.0:7947",
                        "--advertise-gossip-port", "17946", "--advertise-link-port", "17947",
                    ])
                try await storm.fleet.waitForStableView()
                try await expectProgress(storm)
            }
        }
    }
}

extension VirtualNetwork {
    /// Drops the arriving packets that match an expression of nft(8).
    fileprivate func drop(_ match: String, at node: String) async throws {
        try await shell(
            """
            nft 'add table ip firewall; add chain ip firewall in { type filter hook input priority 0; }
            add rule ip firewall in \(match) drop'
            """, at: node)
    }

    fileprivate func openFirewall(of node: String) async throws {
        try await shell("nft delete table ip firewall", at: node)
    }

    /// Waits until the node's status has the alarm `unlinked` with a text that matches.
    fileprivate func waitForAlarm(_ pattern: String, at node: Node) async throws {
        try await until("the admin port of \(node.name)") { node.address(of: "admin") != nil }
        let status = "curl -s --noproxy '*' http://\(node.address(of: "admin") ?? "")/v1/status"
        try await until("the alarm \(pattern) at \(node.name)") {
            (try? await shell("\(status) | grep -q 'unlinked.*\(pattern)'", at: node.name)) != nil
        }
    }
}
