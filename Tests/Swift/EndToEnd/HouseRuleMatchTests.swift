import JSON
import Load
import NIOCore
import Referee
import Testing

@testable import EndToEndSupport

extension EndToEnd {
    /// Matches with house rules on real processes, judged by the referee.
    @Suite struct HouseRuleMatchTests {
        @Test func `each house rule is played through a killed server`() async throws {
            var options = SimulatedClients.Options()
            options.tables = 2
            try await withStorm(options) { storm in
                var groups: [SimulatedClients] = []
                for rule in HouseRule.allCases {
                    options.houseRules = [rule]
                    options.players = options.houseRules.seats
                    (options.tables, options.target, options.seed) = (6, 1, seed)
                    options.think = .milliseconds(60)...(.milliseconds(80))
                    let clients = try await SimulatedClients(options)
                    try await clients.setEndpoints(of: storm.fleet.balancers)
                    try await clients.grow(to: options.tables)
                    groups.append(clients)
                }
                for clients in groups { try await clients.waitForMoves() }
                _ = try await storm.killServer()
                for (rule, clients) in zip(HouseRule.allCases, groups) {
                    try await clients.waitForMoves()
                    try await until("matches with \(rule)", within: .minutes(5)) {
                        let statistics = try await clients.statistics
                        let hasUsedRule = rule == .threePlayers || statistics.houseMoves > 0
                        return statistics.matches >= 6 && hasUsedRule
                            || !statistics.problems.isEmpty
                    }
                    #expect(try await clients.finish().problems == [], "\(rule), SEED=\(seed)")
                }
            }
        }

        @Test func `the saved messages of two matches and a replay are verified`() async throws {
            let folder = try Folder()
            try await withServer { server in
                var party = Party(port: server.port)
                let host = try await party.arrive()
                var options: JSONValue = [
                    "hosted": true, "target": 1, "no_trump": true, "redeal": true,
                ]
                try await party.ask(
                    host, ["type": "create", "name": "Mina", "options": options])
                for players: JSONValue in [2, 3] {
                    options["players"] = players
                    try await party.ask(host, ["type": "options", "options": options])
                    try await party.ask(host, ["type": "start"])
                    try await party.play()
                }
                try await party.ask(host, ["type": "replay", "hand": 1])
                try await party.expectNoFaults()
                let file = folder.write(
                    "saved", JSONValue.array(party.guests[host].messages).description)
                let verify = try await ServerProcess.spawn(["verify", file])
                #expect(try await verify.ended() == .exit(0))
                let hands = try await verify.allOutput().split(separator: "\n")
                    .filter { $0.contains("as promised") }.map { $0.prefix { $0 != ":" } }
                #expect(hands == ["hand 1", "match 2, hand 1", "match 2, hand 1"])
            }
        }

        @Test func `a load test plays by the house rules that it is given`() async throws {
            try await withServer { server in
                let words = [
                    "load", "burst", "--size", "6", "--duration", "1s", "--think", "80ms", "--url",
                    "ws://127.0.0.1:\(server.port)", "--house-rules", "two-players",
                ]
                let run = try await ServerProcess.spawn(words + ["no-trump"])
                #expect(try await run.ended(within: .minutes(3)) == .exit(0))
                #expect(try await run.allOutput().contains("6 at 3 tables"))
                for wrong in ["three-players", "five-players"] {
                    #expect(try await ServerProcess.spawn(words + [wrong]).ended() == .exit(64))
                }
            }
        }
    }
}
