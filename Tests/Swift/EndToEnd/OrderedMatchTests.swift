import JSON
import Load
import Mocks
import Platform
import Referee
import Testing

@testable import EndToEndSupport

extension EndToEnd {
    /// Tests of the admin port's API for sites.
    @Suite struct OrderedMatches {
        private static let siteToken = "site-0123456789abcdef"
        private static let operatorToken = "operate-0123456789abcdef"

        /// A client of a node's admin port.
        private struct Site {
            let node: Node

            @discardableResult
            func ask(
                _ method: String, _ path: String, _ body: String = "", token: String = siteToken,
                expecting status: Int, sourceLocation: SourceLocation = #_sourceLocation
            ) async throws -> JSONValue {
                let text = try await answer(method, path, body, token: token)
                try #require(
                    text.hasPrefix("HTTP/1.1 \(status) "), "\(text)", sourceLocation: sourceLocation
                )
                return try JSONValue.parse(Array(text.utf8.drop { $0 != UInt8(ascii: "{") }))
            }

            func answer(
                _ method: String, _ path: String, _ body: String = "", token: String = siteToken
            ) async throws -> String {
                let port = node.address(of: "admin")?.split(separator: ":").last.flatMap { Int($0) }
                let connection = try await RawConnection.connect(port: try #require(port))
                let lines = [
                    "\(method) /v1/\(path) HTTP/1.1", "Host: site", "Connection: close",
                    "Authorization: Bearer \(token)", "Content-Type: application/json",
                    "Content-Length: \(body.utf8.count)", "", body,
                ]
                connection.send(Array(lines.joined(separator: "\r\n").utf8))
                return String(decoding: try await connection.rest(), as: UTF8.self)
            }

            func result(of id: String) async throws -> JSONValue {
                var match = JSONValue.null
                try await poll(until: "\(id) has ended") {
                    match = try await ask("GET", "matches/\(id)", expecting: 200)
                    return match["state"] == "ended"
                }
                return try #require(match["result"])
            }
        }

        private func withSite(_ body: (Fleet, SiteOffice) async throws -> Void) async throws {
            let (office, folder) = (
                try SiteOffice(endpoint: await MockSite()), try TemporaryFolder()
            )
            let tokens = "shop:site:\(Self.siteToken)\nops:\(Self.operatorToken)\n"
            try PrivateFile.create("\(folder.path)/tokens", Array(tokens.utf8))
            let flags = ["--admin-token-file", "\(folder.path)/tokens", "--bot-think", "0"]
            try await withFleet(flags: office.flags + flags) { try await body($0, office) }
            withExtendedLifetime(folder) {}
        }

        private func join(_ match: JSONValue, as user: String, _ office: SiteOffice, at node: Node)
            async throws -> Party
        {
            var party = Party(port: try #require(node.playersPort))
            let guest = try await party.arrive()
            let token = JSONValue.string(office.token(of: user))
            let joined = try await party.ask(
                guest, ["type": "join", "room": match["room"] ?? .null, "auth": token])
            try #require(joined["ordered"] == match["id"], "\(joined)")
            return party
        }

        private static func order(_ members: String) -> String {
            #"{"seats":[{"user":"ann"},{"user":"bob"},{"bot":"easy"},{"bot":"easy"}],\#(members)}"#
        }

        @Test func `matches end in each way, their results are verified, and each earns once`()
            async throws
        {
            try await withSite { fleet, office in
                let policy = """
                    apiVersion: hokmd/v1
                    kind: ScalingPolicy
                    policy: one
                    limits: {min: 1, max: 1}
                    capacity: {playersPerInstance: 100}
                    cost: {pricePerInstanceHour: 1, revenuePerMatch: 100, revenueField: price.fee}
                    policies: {one: {fixed: 1}}
                    """
                let flags = ["--policy", "\(fleet.folder)/policy.yaml"]
                try PrivateFile.create(flags[1], Array(policy.utf8))
                let node = try await fleet.start(.all, flags: flags)
                try await AdminPort.waitUntilReady(node)
                let site = Site(node: node)
                try await site.ask("GET", "status", expecting: 403)
                try await site.ask("GET", "matches/played", expecting: 404)
                try await site.ask("PUT", "matches/played", Self.order(#""x":1"#), expecting: 400)

                let ref = #"{"price":{"fee":2.5},"id":123456789012345678901234567890}"#
                let played = """
                    {"seats":[{"user":"ann"},{"bot":"easy"},{"bot":"easy"},{"bot":"easy"}],
                     "options":{"target":1},"ref":\(ref)}
                    """
                let match = try await site.ask("PUT", "matches/played", played, expecting: 201)
                #expect(match["state"] == "waiting" && match["result"] == .null)
                #expect(
                    try await site.ask("PUT", "matches/played", played, expecting: 200) == match)
                var party = try await join(match, as: "ann", office, at: node)
                try await party.play()
                let result = try await site.result(of: "played")
                #expect(result["reason"] == "completed")
                #expect(try await site.answer("GET", "matches/played").contains(ref))
                let again = try await site.ask("PUT", "matches/played", played, expecting: 200)
                #expect(again["room"] == match["room"] && again["result"] == result)
                try await site.ask("PUT", "matches/played", Self.order(#""ref":1"#), expecting: 409)
                try await site.ask("DELETE", "matches/played", expecting: 409)

                let priced = #""ref":{"price":{"fee":4}}"#
                let waiting = try await site.ask(
                    "PUT", "matches/cancelled", Self.order(priced), expecting: 201)
                party = try await join(waiting, as: "bob", office, at: node)
                let cancelled = try await site.ask("DELETE", "matches/cancelled", expecting: 200)
                #expect(cancelled["result"]?["reason"] == "cancelled")
                #expect(try await party.waitForClose(0) == 1000)
                #expect(party.guests[0].messages.contains { $0["code"] == "cancelled" })
                #expect(
                    try await site.ask("DELETE", "matches/cancelled", expecting: 200) == cancelled)

                let strict = Self.order(#""join_within":"3s","on_absence":"forfeit",\#(priced)"#)
                let missed = try await site.ask("PUT", "matches/missed", strict, expecting: 201)
                party = try await join(missed, as: "bob", office, at: node)
                let walkover = try await site.result(of: "missed")
                #expect(walkover["reason"] == "no_show" && walkover["winner"] == 1)

                let page = try await site.ask("GET", "matches", expecting: 200)
                try PrivateFile.create("\(fleet.folder)/page", page.bytes)
                let verified = try await hokmd(["verify", "\(fleet.folder)/page"])
                #expect(verified.ending == .exit(0), "\(verified.errors)")
                #expect(verified.output.split(separator: "\n").count == 3)
                let forged = page.description.replacing(#""winner":null"#, with: #""winner":0"#)
                try PrivateFile.create("\(fleet.folder)/forged", Array(forged.utf8))
                #expect(try await hokmd(["verify", "\(fleet.folder)/forged"]).ending == .exit(1))

                try await expectRevenue(6.5, at: node)
                try await fleet.stop([node])
                try await expectRevenue(6.5, at: fleet.restart(node, flags: flags))
            }
        }

        private func expectRevenue(_ revenue: Double, at node: Node) async throws {
            try await AdminPort.waitUntilReady(node)
            let (site, token) = (Site(node: node), Self.operatorToken)
            try await poll(until: "the store has counted") {
                try await site.answer("GET", "costs", token: token).contains(#""results":{"#)
            }
            let costs = try await site.ask("GET", "costs", token: token, expecting: 200)
            #expect(costs["revenue_week"]?.double == revenue, "\(costs)")
            #expect(costs["results"]?["completed"] == 1)
        }

        @Test func `orders keep their rooms when a server is killed`() async throws {
            try await withSite { fleet, _ in
                try await fleet.start(balancers: 1, servers: 3)
                try await AdminPort.waitUntilReady(fleet.balancers[0])
                let sites = [Site(node: fleet.balancers[0]), Site(node: fleet.servers[0])]
                let (order, other) = (Self.order(#""join_within":"1h""#), Self.order(#""ref":1"#))
                func orderAll(_ numbers: Range<Int>, at site: Site, expecting status: Int)
                    async throws -> [JSONValue]
                {
                    var matches: [JSONValue] = []
                    for number in numbers {
                        matches.append(
                            try await site.ask(
                                "PUT", "matches/m\(number)", order, expecting: status))
                    }
                    return matches
                }
                // With 30 rooms it is practically certain that each server owns some.
                let matches = try await orderAll(0..<30, at: sites[0], expecting: 201)
                try await fleet.crash([fleet.servers[2]])
                #expect(try await orderAll(0..<30, at: sites[1], expecting: 200) == matches)
                let later = try await orderAll(30..<40, at: sites[0], expecting: 201)
                #expect(Set((matches + later).map { $0["room"]?.string }).count == 40)
                for number in 0..<30 {
                    try await sites[0].ask("PUT", "matches/m\(number)", other, expecting: 409)
                }
            }
        }
    }
}
