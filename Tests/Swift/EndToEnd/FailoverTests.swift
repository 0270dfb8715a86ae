import Glibc
import JSON
import Load
import NIOCore
import TestSupport
import Testing
import hokmd_bench

@testable import EndToEndSupport

extension EndToEnd {
    /// Tests of clusters of processes in which nodes are killed, suspended, added and removed while
    /// clients play.
    @Suite(.serialized) struct Failover {
        /// How many servers the test kills. The environment variable `KILLS` overrides it.
        private static let kills =
            getenv("KILLS").flatMap { Int(String(cString: $0)) } ?? Rounds.share(of: 3)

        @Test func `servers die under their players one after the other, and nothing is lost`()
            async throws
        {
            var options = SimulatedClients.Options()
            options.tables = 8
            var stalls: [TimeAmount] = []
            try await withStorm(options) { storm in
                for _ in 0..<Self.kills {
                    stalls += try await storm.killServer().stalls
                    try await storm.waitForVoters()
                }
            }
            // All nodes share one machine with other programs, and this may be a debug build. So
            // this is an upper bound, not a measurement.
            #expect(Spread(stalls).max < .seconds(5), "\(Spread(stalls))")
        }

        /// How many faults the test injects. The environment variable `HAVOC` overrides it.
        private static let injectedFaults =
            getenv("HAVOC").flatMap { Int(String(cString: $0)) } ?? Rounds.share(of: 4)

        @Test func `nodes die while others join, drain and stall, and nothing is lost`()
            async throws
        {
            try await withStorm(SimulatedClients.Options()) { storm in
                for _ in 0..<Self.injectedFaults { _ = try await storm.injectCombinedFault() }
            }
        }

        @Test func `nodes in mode all die with rooms and sockets, and players reconnect`()
            async throws
        {
            let statistics = try await withStorm(SimulatedClients.Options(), all: 3) { storm in
                for _ in 0..<2 { _ = try await storm.killCombinedNode() }
            }
            let spread = Spread(statistics.resumeTimes)
            #expect(spread.times.count > 0 && spread.max < .seconds(5), "\(spread)")
        }

        @Test func `a resumed owner finds its rooms taken over and sends nothing`()
            async throws
        {
            try await withStorm(SimulatedClients.Options(), timeScale: 0.5) { storm in
                _ = try await storm.suspendServer(for: .seconds(10))
            }
        }

        @Test func `a server comes and another goes, and no player notices`() async throws {
            var options = SimulatedClients.Options()
            (options.tables, options.players) = (60, 1)
            options.think = .milliseconds(200)...(.milliseconds(600))
            var stalls: [TimeAmount] = []
            let statistics = try await withStorm(options) { storm in
                stalls += try await storm.addServer().stalls
                try await expectFairShares(storm.fleet)
                let drain = try await storm.drainServer()
                #expect(drain.time < .seconds(5))
                stalls += drain.stalls
            }
            #expect(statistics.waitingNotices == 0)
            #expect(Spread(stalls).max < .seconds(1), "\(Spread(stalls))")
        }

        /// Expects that each of four servers owns some of the 60 rooms. The mean is 15, the
        /// standard deviation 3.4.
        private func expectFairShares(_ fleet: Fleet) async throws {
            for server in fleet.servers {
                // Rooms move to a server a moment after the view was installed.
                try await until("\(server.name) has its share") {
                    let count = try await AdminPort.ask("/v1/rooms", server)["here"]?.int ?? 0
                    return (2...30).contains(count)
                }
            }
        }

        @Test func `when both of a pair die their rooms return from the store and others go on`()
            async throws
        {
            var options = SimulatedClients.Options()
            (options.tables, options.players) = (24, 1)
            // Longer than the takeover of the other rooms needs, also on a machine whose cores are
            // busy.
            let flags = ["--hold", "6s"]
            let statistics = try await withStorm(options, flags: flags, roomsMayWait: true) {
                storm in
                let victims = storm.fleet.servers.prefix(2)
                for victim in victims { victim.kill() }
                for victim in victims { _ = try await victim.ended() }
                try await storm.fleet.waitForStableView()
                try await poll(until: "the players of waiting rooms are disconnected") {
                    try await !storm.clients.statistics.closedSockets.isEmpty
                }
                // These rooms would otherwise wait minutes for their servers.
                let admin = try #require(storm.fleet.balancers.first?.address(of: "admin"))
                let forgotten = try await hokmd(["forget", "s1,s2", "--admin", admin])
                #expect(forgotten.ending == .exit(0), "\(forgotten)")
                try await storm.clients.waitForMoves()
            }
            // Rendezvous hashing places about one room in three on these two servers.
            #expect((1..<20).contains(statistics.closedSockets.count))
        }

        @Test func `two servers are restarted, each as soon as the other is ready`() async throws {
            var options = SimulatedClients.Options()
            (options.tables, options.players) = (12, 1)
            try await withStorm(options, servers: 2) { storm in
                for server in storm.fleet.servers + storm.fleet.servers {
                    let old = try #require(storm.fleet.servers.first { $0.name == server.name })
                    old.terminate()
                    #expect(try await old.ended() == .exit(0))
                    let next = try await storm.fleet.start(.server, name: server.name)
                    try await until("\(next.name) is ready") { try await AdminPort.isReady(next) }
                }
                try await storm.clients.waitForMoves()
            }
        }

        @Test func `every node is restarted, one after another, and play goes on`() async throws {
            let statistics = try await withStorm(SimulatedClients.Options()) { storm in
                try await storm.restartAll()
            }
            let spread = Spread(statistics.resumeTimes)
            #expect(spread.times.count >= 32, "each balancer had half of the players")
            #expect(spread.max < .seconds(2), "\(spread)")
        }
    }
}
