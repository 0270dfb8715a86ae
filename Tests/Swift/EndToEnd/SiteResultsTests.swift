import Glibc
import JSON
import Load
import Mocks
import NIOCore
import Platform
import Synchronization
import TestSupport
import Testing
import hokmd_bench

@testable import EndToEndSupport

extension EndToEnd {
    /// Tests that a site gets one true result for each ordered match, whatever fails.
    @Suite struct SiteResults {
        /// `MATCHES=2000` gives the full size: 50 killed servers, and a site that is down for a
        /// minute.
        private static let matches = getenv("MATCHES").flatMap { Int(String(cString: $0)) } ?? 48
        private static let kills = max(2, matches / 40)
        private static let outage = TimeAmount.milliseconds(30 * Int64(matches))
        private static let tables = min(matches / 6, 30)

        @Test func `each match has one result through kills, a restart and an outage`() async throws
        {
            let office = try SiteOffice(endpoint: await MockSite())
            // The site stores some results without an answer, so repeats are certain.
            office.endpoint.behave { $0 % 20 == 0 ? .hangUp : .accept }
            try await withFleet(flags: office.flags) { fleet in
                try await fleet.start(balancers: 2, servers: 3)
                try await office.use(fleet.balancers)
                let tables = try await play(at: office, on: fleet, under: injectFaults)
                try await expectResults(of: tables, at: office, on: fleet)
                // A restart names the port that was chosen at first. That is an edit, which needs the quorum.
                let expected = ["alarm", "the edit of players waits"]
                #expect(fleet.loggedErrors.filter { !expected.contains(where: $0.contains) } == [])
            }
        }

        @Test func `each match has one result in PostgreSQL, through its crashes and failovers`()
            async throws
        {
            let database = try TestDatabase(hasSynchronousStandby: true)
            let office = try SiteOffice(endpoint: await MockSite())
            office.endpoint.behave { $0 % 20 == 0 ? .hangUp : .accept }
            try await withFleet(flags: office.flags + ["--store-url-file", database.urlFile]) {
                fleet in
                try await fleet.start(all: 3)
                try await office.use(fleet.running)
                let tables = try await play(at: office, on: fleet) {
                    try await injectFaults(of: database, $0, $1, $2)
                }
                try await expectResults(of: tables, at: office, on: fleet)
                let rows = try database.sql(
                    "SELECT id, to_jsonb(score) FROM hokmd.results ORDER BY id::integer")
                let expected = (0..<Self.matches).map { "\($0)|\(tables[$0]?.score ?? [])" }
                #expect(rows == expected.joined(separator: ";"))
            }
        }

        /// In turns, the database crashes, the store's primary is killed, and both fail at once.
        private func injectFaults(
            of database: TestDatabase, _ storm: Storm, _ office: SiteOffice, _ progress: Progress
        ) async throws {
            let faults = max(3, Self.matches / 160)
            for fault in 0..<faults {
                guard try await reach(fault, of: faults, progress) else { break }
                let name = try await office.ask("GET", "/v1/webhooks")["keepers"]?[0]?["node"]
                let primary = try #require(storm.fleet.running.first { $0.name == name?.string })
                if fault % 3 == 0 {
                    try database.crash()
                } else {
                    try await storm.fleet.crash([primary])
                }
                if fault % 3 == 2 { try database.failOver() }
                try await office.ask("GET", "/v1/matches?limit=1")
                if !primary.isRunning { try await storm.fleet.restart(primary) }
                try await storm.fleet.waitForStableView(within: .seconds(60))
                try await storm.clients.waitForMoves(within: .seconds(200))
            }
        }

        /// Lets the matches before a fault begin. Returns false if the players have ended.
        private func reach(_ fault: Int, of faults: Int, _ progress: Progress) async throws -> Bool
        {
            let allowed = Self.matches * (fault + 1) / faults
            progress.allowed.store(allowed, ordering: .relaxed)
            try await until("the matches before fault \(fault)", within: .minutes(3)) {
                progress.started.load(ordering: .relaxed) >= allowed - Self.tables / 2
                    || progress.isOver.load(ordering: .relaxed)
            }
            return !progress.isOver.load(ordering: .relaxed)
        }

        private func expectResults(
            of tables: [Int: OrderedTable], at office: SiteOffice, on fleet: Fleet
        ) async throws {
            let bodies = try await results(at: office, on: fleet)
            try #require(bodies.count == Self.matches)
            var ids: Set<String> = []
            for body in bodies {
                let event = try JSONValue.parse(body)
                let result = try #require(event["data"])
                let id = try #require(result["id"]?.string)
                #expect(event["type"] == "match.ended" && ids.insert(id).inserted)
                try compare(result, of: id, with: try #require(Int(id).flatMap { tables[$0] }))
                #expect(try await office.ask("GET", "/v1/matches/\(id)")["result"] == result)
            }
            try await verify(bodies, in: fleet.folder)
            let hands = tables.values.reduce(0) { $0 + $1.hands.count }
            // Players miss the end of a hand only while they reconnect.
            #expect(hands > Self.matches / 2)
            print(
                "\(ids.count) results in \(office.endpoint.posts.count) requests;",
                "\(hands) hands compared")
        }

        /// Plays all matches under faults.
        private func play(
            at office: SiteOffice, on fleet: Fleet,
            under injectFaults: (Storm, SiteOffice, Progress) async throws -> Void
        ) async throws -> [Int: OrderedTable] {
            var options = SimulatedClients.Options()
            (options.seed, options.think) = (seed, .milliseconds(10)...(.milliseconds(40)))
            let players = try await SimulatedClients(options)
            try await players.setEndpoints(of: fleet.balancers)
            let progress = Progress()
            let games = Task {
                defer { progress.isOver.store(true, ordering: .relaxed) }
                return try await concurrently(0..<Self.matches, width: Self.tables) { number in
                    try await until("the turn of match \(number)", within: .minutes(10)) {
                        try Task.checkCancellation()
                        return number < progress.allowed.load(ordering: .relaxed)
                    }
                    progress.started.add(1, ordering: .relaxed)
                    return try await office.play(
                        "\(number)", target: number % 5 == 0 ? 2 : 1,
                        on: players)
                }
            }
            do {
                try await injectFaults(Storm(fleet, players, seed: seed), office, progress)
                progress.allowed.store(.max, ordering: .relaxed)
                try await until("the end of all matches", within: .minutes(3)) {
                    progress.isOver.load(ordering: .relaxed)
                }
            } catch {
                games.cancel()
                Issue.record("\(try await problems(of: players))")
                throw error
            }
            #expect(try await problems(of: players) == [])
            return try await games.value
        }

        /// Ends the players. Closed sockets are no problem, because the restart closes all.
        private func problems(of players: SimulatedClients) async throws -> [String] {
            Array(try await players.abort().problems.filter { !$0.hasPrefix("closed:") }.prefix(20))
        }

        /// Spreads the faults over the matches, so that each hits running ones on any machine.
        private func injectFaults(_ storm: Storm, _ office: SiteOffice, _ progress: Progress)
            async throws
        {
            let faults = Self.kills + 1
            var outage: Task<Void, any Error>?
            for fault in 0..<faults {
                // The site goes first, so that the restart hits undelivered results.
                let outageEnd = fault == faults / 2 ? NIODeadline.now() + Self.outage : nil
                if outageEnd != nil {
                    try await forgetKilled(storm.fleet, office)
                    try await office.endpoint.goDown()
                }
                guard try await reach(fault, of: faults, progress) else { break }
                guard let outageEnd else {
                    _ = try await storm.killServer()
                    try await storm.waitForVoters()
                    continue
                }
                let nodes = storm.fleet.running
                try await storm.fleet.crash(nodes)
                for node in nodes { try await storm.fleet.restart(node) }
                try await storm.fleet.waitForStableView(within: .seconds(60))
                outage = Task {
                    try await pause(max(.zero, outageEnd - .now()))
                    try await office.endpoint.comeUp()
                }
                // Rooms wait for at most one lease.
                try await storm.clients.waitForMoves(within: .seconds(200))
            }
            try await outage?.value
        }

        /// Otherwise stored rooms would wait for the leases of these servers after a restart.
        private func forgetKilled(_ fleet: Fleet, _ office: SiteOffice) async throws {
            for node in fleet.nodes where !node.isRunning {
                let body: JSONValue = ["node": .string(node.name)]
                try await office.ask("POST", "/v1/forget", body.bytes)
            }
        }

        /// The body of each `webhook-id`, when the store has nothing left to send.
        private func results(at office: SiteOffice, on fleet: Fleet) async throws -> [[UInt8]] {
            try await until("all results at the site", within: .minutes(2)) {
                guard Set(office.endpoint.posts.map(\.id)).count >= Self.matches else {
                    return false
                }
                return try await office.ask("GET", "/v1/webhooks")["undelivered"] == 0
            }
            let posts = office.endpoint.posts
            #expect(posts.count > Self.matches)
            #expect(posts.allSatisfy { $0.isSigned(with: office.secret) })
            return Dictionary(grouping: posts, by: \.id).map { id, posts in
                #expect(posts.allSatisfy { $0.body == posts[0].body }, "the repeats of \(id)")
                return posts[0].body
            }
        }

        private func compare(_ result: JSONValue, of id: String, with table: OrderedTable) throws {
            let score = try #require(table.score, "the players did not see the end of \(result)")
            #expect(result["reason"] == "completed" && result["ref"] == ["match": .string(id)])
            #expect(result["score"]?.array?.map(\.int) == score, "\(result)")
            #expect(result["winner"]?.int == (score[0] > score[1] ? 0 : 1), "\(result)")
            #expect(table.seats == [0, 1, 2, 3])
            #expect(result["seats"]?.array?.map { $0["user"]?.string } == SiteOffice.users(of: id))
            for (number, seen) in table.hands {
                let hand = result["hands"]?.array?.first { $0["hand"]?.int == number }
                for member in seen.members ?? [] {
                    #expect(hand?[member.key] == member.value, "\(seen) in \(result)")
                }
            }
        }

        private func verify(_ bodies: [[UInt8]], in folder: String) async throws {
            try PrivateFile.create("\(folder)/results", Array(bodies.joined(separator: [0x0a])))
            let (ending, output, errors) = try await hokmd(["verify", "\(folder)/results"])
            #expect(ending == .exit(0), "\(errors)")
            #expect(output.split(separator: "\n").count { $0.hasPrefix("match ") } == bodies.count)
        }
    }
}

/// How far the matches of a test have come.
private final class Progress: Sendable {
    /// Only matches with a lower number may start.
    let allowed = Atomic(0)
    let started = Atomic(0)
    let isOver = Atomic(false)
}
