import Glibc
import JSON
import Load
import Referee
import Testing

@testable import EndToEndSupport

/// One test on real processes for each thing that hokmd is for. `EndToEnd` has the details.
///
/// They run one after the other, so that no node gets the port of another test's killed node.
@Suite(.serialized) struct SmokeTests {
    /// A server with a player port of its own needs no balancer.
    @Test(arguments: ["all", "server"])
    func `a match with bots and a spectator has no fault`(mode: String) async throws {
        try await withServer(["--drain-spread", "0"], mode: mode) { server in
            var party = Party(port: server.port)
            let host = try await party.arrive()
            let joined = try await party.ask(
                host, ["type": "create", "name": "Sara", "options": ["target": 2]])
            let spectator = try await party.arrive()
            let watched = try await party.ask(
                spectator, ["type": "watch", "room": joined["room"] ?? nil])
            #expect(watched["seat"]?.isNull == true)
            #expect(try await party.ask(host, ["type": "bots"])["type"] == "ok")
            try await party.play()
            try await party.expectNoFaults()
            #expect(party.referee.score.contains { $0 >= 2 })
        }
    }

    @Test func `a server joins by a seed address, and takes over running games`() async throws {
        var options = SimulatedClients.Options()
        // Each room moves with a chance of one half, so one run in 16 million moves none.
        options.tables = 24
        options.players = 1
        try await withStorm(options, servers: 1) { storm in
            _ = try await storm.addServer()
            let joined = try #require(storm.fleet.servers.last)
            try await poll(until: "\(joined.name) runs a room") {
                try await AdminPort.ask("/v1/rooms", joined)["here"]?.int ?? 0 > 0
            }
        }
    }

    @Test func `an edit of one line switches the policy, and the scaler follows it`() async throws {
        let folder = try TemporaryFolder()
        let file = "\(folder.path)/policy.yaml"
        func select(_ policy: String) throws {
            try write(
                """
                apiVersion: hokmd/v1
                kind: ScalingPolicy
                policy: \(policy)
                limits: {min: 1, max: 5}
                capacity: {playersPerInstance: 100}
                policies: {calm: {fixed: 1}, busy: {fixed: 3}}

                """, to: file)
        }
        let readyServers = #"hokmd_scaler_instances{state="ready"}"#
        try select("calm")
        try await withCluster { add in
            let node = try await ClusterNode.startScaling(["--policy", file])
            add(node)
            try await node.wait(forMetric: readyServers, toBe: 1)
            try select("busy")
            try await node.wait("policy loaded", "policy=busy")
            try await node.wait(forMetric: readyServers, toBe: 3)
            #expect(try await node.end(by: SIGTERM) == .exit(0))
        }
    }

    /// `withStorm` fails the test if a player loses a move, a room or a socket.
    @Test func `the games of a killed server go on, and their sockets stay open`() async throws {
        var options = SimulatedClients.Options()
        options.tables = 24
        options.players = 1
        try await withStorm(options, servers: 2) { storm in
            _ = try await storm.killServer()
        }
    }

    @Test func `a node that is stopped or killed continues its games from disk`() async throws {
        try await withFleet { fleet in
            var node = try await fleet.start(.all)
            try await AdminPort.waitUntilReady(node)
            let clients = try await fleet.play(tables: 2)
            for end in [fleet.stop, fleet.crash] {
                try await end([node])
                node = try await fleet.restart(node)
                try await clients.waitForMoves()
                try await clients.waitForMoves(count: 10)
            }
            try await clients.finishAfterRestarts(newDeals: 0)
            #expect(fleet.loggedErrors == [])
        }
    }
}
