import Glibc
import JSON
import Load
import NIOCore
import Testing

@testable import EndToEndSupport

extension EndToEnd {
    /// Tests that the metrics for operators tell what happened to the players.
    @Suite struct HistoryMetricsTests {
        private func json(_ path: String, _ node: ClusterNode) async throws -> JSONValue {
            try JSONValue.parse(Array(try await node.page(path).utf8))
        }

        private func alarms(_ node: ClusterNode) async throws -> [String] {
            try await json("/v1/status", node)["alarms"]?.array?.compactMap { $0["name"]?.string }
                ?? []
        }

        private func startAll(
            port: Int = 0, environment: [String] = [], _ flags: [String]
        ) async throws -> ClusterNode {
            let node = try await ClusterNode.start(
                "m1", mode: "all", environment: environment,
                ["--players", "127.0.0.1:\(port)", "--drain-spread", "100ms"] + flags)
            try await node.wait("listening", "admin=")
            return node
        }

        private func play(_ players: Int, port: Int) async throws -> ClusterNode {
            let process = try await ServerProcess.spawn([
                "load", "burst", "--size", "\(players)", "--duration", "2m", "--think", "500ms",
                "--url", "ws://127.0.0.1:\(port)", "--seed", "\(seed)", "--json",
            ])
            return ClusterNode("load", process)
        }

        @Test func `games that a restart ends are lost for the history and for a load test`()
            async throws
        {
            let folder = try TemporaryFolder()
            let flags = ["--state-dir", "\(folder.path)/m1", "--durability", "off"]
            try await withCluster { add in
                let first = try await startAll(flags)
                add(first)
                let port = try await first.waitForPort("players")
                try await first.wait(until: "readiness") {
                    try await json("/v1/status", first)["ready"] == true
                }
                let load = try await play(12, port: port)
                add(load)
                try await first.wait(until: "moves in three rooms, for the scaler too") {
                    let players = try await json("/v1/history?range=24h", first)["players_max"]
                    return try await first.metric("hokmd_commits_total") ?? 0 > 30
                        && players?.array?.contains(12) == true
                }
                _ = try await first.end(by: SIGTERM)
                let second = try await startAll(port: port, flags)
                add(second)
                try await second.wait(until: "three lost rooms") {
                    let totals = try await json("/v1/history?range=24h", second)["totals"]
                    return totals?["rooms_move_failed"] == 3 && totals?["matches_lost"] == 3
                }
                #expect(try await second.page("/v1/events").contains("3 rooms were lost"))
                #expect(try await load.end(by: SIGINT) == .exit(1))
                let report = try JSONValue.parse(Array(try await load.process.allOutput().utf8))
                #expect(report["ended_rooms"] == 3 && report["strange"] == 0, "\(report)")
                #expect(report["lost_moves"] == report["moves"] && report["moves"] != 0)
            }
        }

        @Test func `rooms that no player can return to are lost for a load test`() async throws {
            try await withCluster { add in
                let node = try await startAll([])
                add(node)
                try await AdminPort.waitUntilReady(port: try await node.waitForPort("admin"))
                var options = SimulatedClients.Options()
                (options.tables, options.seed) = (2, seed)
                let clients = try await SimulatedClients(options)
                let address = try SocketAddress(
                    ipAddress: "127.0.0.1", port: try await node.waitForPort("players"))
                try await clients.setEndpoints([Endpoint(address: address, authority: "127.0.0.1")])
                try await clients.startPlaying()
                _ = try await node.end(by: SIGKILL)
                try await poll(until: "the players notice") {
                    try await clients.statistics.closedSockets.count == 8
                }
                await #expect(throws: ConditionNotMet.self) {
                    try await clients.finish(within: .milliseconds(100))
                }
                let statistics = try await clients.abort()
                #expect(statistics.endedRooms.count == 2)
                #expect(statistics.lostMoveCount == statistics.moves)
            }
        }

        @Test func `requests without an answer or with a server error lower the availability`()
            async throws
        {
            try await withCluster { add in
                let balancer = try await ClusterNode.start(
                    "b1", mode: "balancer", ["--players", "127.0.0.1:0"])
                add(balancer)
                let server = try await ClusterNode.start("s1", join: balancer, ["--capacity", "4"])
                add(server)
                var party = Party(port: try await balancer.waitForPort("players"))
                try await balancer.wait(until: "a server") {
                    let status = try await json("/v1/status", balancer)
                    return status["ready"] == true && status["seats"] == 4
                }
                func answers(_ outcome: String) async throws -> Double {
                    try await balancer.metric(
                        #"hokmd_gateway_answers_total{outcome="\#(outcome)"}"#)
                        ?? -1
                }
                let create: JSONValue = ["type": "create", "name": "p0"]
                for _ in 0..<4 { _ = try await party.ask(try await party.arrive(), create) }
                let late = try await answers("missed")
                #expect(try await answers("in_time") + late == 4)

                let refused = try await party.arrive()
                for _ in 0..<10 {
                    #expect(try await party.provoke(refused, create) == "overloaded")
                }
                #expect(try await answers("missed") == late + 10)
                try await balancer.wait(until: "the alarm") {
                    try await alarms(balancer).contains("server_errors")
                }

                server.process.send(SIGSTOP)
                // A thread that has not stopped yet would answer the move.
                try await poll(until: "all threads have stopped") {
                    var info = siginfo_t()
                    waitid(P_PID, id_t(server.process.pid), &info, WSTOPPED | WNOHANG | WNOWAIT)
                    return info.si_signo == SIGCHLD
                }
                _ = party.send(0, ["type": "trump", "suit": "S"])
                try await balancer.wait(until: "the move without an answer") {
                    try await answers("missed") == late + 11
                }
                try await balancer.wait(until: "today's share") {
                    try await json("/v1/status", balancer)["availability_today"]?["share"]?.double
                        == (4 - late) / 15
                }
            }
        }

        @Test func `the status names what decides, and the end of a load test is no alarm`()
            async throws
        {
            let (folder, logs) = (try Folder(), try TemporaryFolder())
            let policy = folder.write(
                "policy.yaml",
                """
                apiVersion: hokmd/v1
                kind: ScalingPolicy
                policy: predictive
                limits: {min: 1, max: 1}
                capacity: {playersPerInstance: 200}
                guards: {collapse: {drop: 25%, within: 10m, freezeScaleIn: 45m}}
                policies:
                  buffer: {of: players, free: 1}
                  predictive:
                    forecast: {metric: players}
                    lead: {out: start, in: 20m}
                    floor: buffer
                    fallback: buffer
                """)
            try await withCluster { add in
                let node = try await startAll(
                    environment: ["HOKMD_DRY_RUN=false", "XDG_RUNTIME_DIR=\(logs.path)"],
                    ["--policy", policy, "--capacity", "25000"])
                add(node)
                func status() async throws -> JSONValue { try await json("/v1/status", node) }
                func reason() async throws -> String {
                    try await status()["scaler"]?["last_decision"]?["reason"]?.string ?? ""
                }
                try await node.wait(until: "a launched server") {
                    let status = try await status()
                    return status["ready"] == true && status["seats"] == 400
                }
                let load = try await play(24, port: try await node.waitForPort("players"))
                add(load)
                try await node.wait(until: "the players in the scaler's history") {
                    try await json("/v1/history?range=24h", node)["players_max"]?.array?
                        .contains(24) == true
                }
                let screen = try await ServerProcess.spawn([
                    "status", "-v", "--admin", "127.0.0.1:\(try await node.waitForPort("admin"))",
                ]).allOutput()
                #expect(screen.contains("24 of 400 seats (the servers take up to 50000"))
                #expect(screen.contains("fallback buffer decides: the forecast has too little"))

                #expect(try await load.end(by: SIGINT) == .exit(0))
                try await node.wait(until: "the collapse guard") {
                    try await reason().contains("at once")
                }
                // The scaler takes five seconds to judge a collapse.
                let judged = (try await status()["uptime_seconds"]?.int ?? 0) + 8
                try await node.wait(until: "the scaler's judgement") {
                    try await status()["uptime_seconds"]?.int ?? 0 >= judged
                }
                #expect(try await !alarms(node).contains("scaler_players_collapsed"))
            }
        }

        @Test
        func `a test cluster keeps up a rate of errors, for a rule of any policy`() async throws {
            let folder = try Folder()
            let policy = folder.write(
                "policy.yaml",
                """
                apiVersion: hokmd/v1
                kind: ScalingPolicy
                policy: buffer
                limits: {min: 2, max: 20}
                capacity: {playersPerInstance: 150}
                policies:
                  buffer: {of: players, free: 1}
                  thresholds:
                    rules: [{name: errors, when: rate(errors) > 5%, for: 12s, do: up 2}]
                """)
            let run = try await ServerProcess.spawn([
                "load", "triggers", "--own", "--policy", policy, "--rule", "errors", "--seed",
                "\(seed)",
            ])
            let ending = try await run.ended(within: .minutes(3))
            let output = try await run.allOutput()
            #expect(ending == .exit(0) && output.contains("rule errors ("), "\(output)")
        }
    }
}
