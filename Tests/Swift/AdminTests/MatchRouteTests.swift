import AdminRoutes
import Game
import NIOPosix
import RoomMessages
import Synchronization
import Testing

@testable import Admin
@testable import NodeAdmin
@testable import hokmd

@Suite struct MatchRouteTests {
    private let loop = MultiThreadedEventLoopGroup.singleton.next()
    private static let order = #"{"seats":[{"user":"a"},{"user":"b"}]}"#
    private static let tokens = """
        shop:site:site-0123456789abcdef
        wall:look:look-0123456789abcdef
        ops:operate-0123456789abcdef
        """

    @Test(
        arguments: [
            (.created(Array("{}".utf8)), 201), (.found(Array("{}".utf8)), 200),
            (.conflict("another order"), 409), (.notFound, 404), (.unavailable("no owner"), 503),
            (.refused("full"), 503),
        ] as [(MatchAnswer, Int)])
    func `each answer of a server has its status`(answer: MatchAnswer, status: Int) async throws {
        let source = FakeSource()
        source.set { $0.matchAnswer = answer }
        try await withAdmin(source) { _, port in
            let response = try await request(
                "PUT", "/v1/matches/a%3A1", body: Self.order, port: port)
            #expect(response.status == status)
            #expect(response.head.contains("Retry-After: 1") == (status == 503))
        }
        #expect(source.received(OrderMatch.self).map(\.id) == ["a:1"])
    }

    @Test func `bad requests reach no server`() async throws {
        let source = FakeSource()
        try await withAdmin(source) { _, port in
            for id in ["", "..", "a/b", "a%20b", "%C3%A9", "~a", String(repeating: "a", count: 65)]
            {
                let response = try await request(
                    "PUT", "/v1/matches/\(id)", body: Self.order, port: port)
                #expect(response.status == 400, "\(id)")
            }
            let path = "/v1/matches/m"
            #expect(try await request("PUT", path, body: "{}", port: port).status == 400)
            #expect(try await request("POST", path, body: Self.order, port: port).status == 405)
            #expect(try await request("DELETE", "/v1/matches", port: port).status == 405)
            let form = ["Content-Type: text/plain"]
            #expect(
                try await request("PUT", path, form, body: Self.order, port: port).status == 415)
            let link = ["Sec-Fetch-Site: cross-site", "Sec-Fetch-Mode: navigate"]
            #expect(try await request("DELETE", path, link, port: port).status == 403)
            #expect(source.received((any MatchCall).self).isEmpty)
            #expect(try await get("/v1/matches/~a", port: port).status == 404)
        }
    }

    @Test func `a site may use only the routes for sites, and a reader may not use the matches`()
        async throws
    {
        let folder = try TemporaryFolder()
        try await withAdmin(tokenFile: folder.write("tokens", Self.tokens)) { _, port in
            for route in NodeCalls.routed.map({ $0.route }) + [
                IssueToken.route, .report("/metrics"),
            ] {
                let path = route.path.replacing(/\{.*\}/, with: "x")
                var allowed: [String] = []
                for role in ["site", "look", "operate"] {
                    let token = ["Authorization: Bearer \(role)-0123456789abcdef"]
                    let status = try await request(route.method.rawValue, path, token, port: port)
                        .status
                    if status != 403 { allowed.append(role) }
                }
                let isForSites = ["/v1/matches", "/v1/entries", "/v1/users"].contains(
                    where: path.hasPrefix)
                let site = isForSites || path == "/v1/webhooks/resend" ? ["site"] : []
                let isForReaders = !isForSites && path != "/v1/backup" && route.method == .get
                #expect(allowed == site + (isForReaders ? ["look"] : []) + ["operate"], "\(path)")
            }
        }
    }

    @Test func `no role gets anywhere with a method that a path does not have`() async throws {
        let folder = try TemporaryFolder()
        let routes = NodeCalls.routed.map { $0.route } + [IssueToken.route, .report("/metrics")]
        try await withAdmin(tokenFile: folder.write("tokens", Self.tokens)) { source, port in
            for (template, own) in Dictionary(grouping: routes, by: \.path) {
                let path = template.replacing(/\{.*\}/, with: "x")
                let methods = Set([AdminRoute.Method.get, .post, .put, .delete])
                for method in methods.subtracting(own.map(\.method)) {
                    for role in ["site", "look", "operate"] {
                        let token = ["Authorization: Bearer \(role)-0123456789abcdef"]
                        let answer = try await request(method.rawValue, path, token, port: port)
                        let refusals = role == "operate" ? [405] : [403, 405]
                        #expect(refusals.contains(answer.status), "\(role): \(method) \(path)")
                    }
                }
            }
            #expect(source.received((any RoutedCall).self).isEmpty)
        }
    }

    @Test func `commands take no token of a site, and it is never a file's only line`() throws {
        let file = try TokenFile(
            Array(Self.tokens.replacing(":look:", with: ":site:").utf8), path: "t")
        #expect(file.lineForReading.owner.name == "ops" && file.line(of: "shop") == nil)
        #expect(throws: SecretFileError.self) {
            try TokenFile(Array("shop:site:0123456789abcdef\n".utf8), path: "t")
        }
    }

    @Test func `the audit log has cancellations, but no orders`() async throws {
        let (folder, source) = (try TemporaryFolder(), FakeSource())
        source.set { $0.matchAnswer = .found(Array("{}".utf8)) }
        let audit = try AuditLog(path: "\(folder.path)/audit", node: "b1", log: quiet)
        let file = folder.write("tokens", Self.tokens)
        try await withAdmin(source, tokenFile: file, audit: audit) { _, port in
            let token = ["Authorization: Bearer site-0123456789abcdef"]
            _ = try await request("PUT", "/v1/matches/ordered", token, body: Self.order, port: port)
            _ = try await request("DELETE", "/v1/matches/dropped", token, port: port)
        }
        await audit.close()
        let lines = folder.read("audit").split(separator: "\n")
        #expect(lines.count { $0.contains("dropped") && $0.contains("shop") } == 2)
        #expect(!lines.contains { $0.contains("ordered") })
        #expect(source.actions == ["match cancel dropped"] && source.timeline.isEmpty)
    }

    @Test func `a request follows its room, and is repeated until a server answers`() async throws {
        let (request, other) = (
            MatchRequest(id: "m", .get, lineage: 1), try #require(RoomCode("K7M2QX"))
        )
        let answers = Mutex<[MatchAnswer]>([.unavailable("moves"), .elsewhere(other), .notFound])
        let rooms = Mutex<[RoomCode]>([])
        let router = MatchRouter(loop: loop) { request, _ in
            rooms.withLock { $0.append(request.room) }
            return answers.withLock { $0.removeFirst() }
        }
        #expect(await router.answer(request) == .notFound)
        #expect(rooms.withLock { $0 } == [request.room, request.room, other])
    }

    @Test func `repeats end at the deadline and after some codes`() async {
        let request = MatchRequest(id: "m", .get, lineage: 1)
        for answer in [MatchAnswer.unavailable("no owner"), .elsewhere(request.room)] {
            let router = MatchRouter(timeMax: .milliseconds(300), loop: loop) { _, _ in answer }
            #expect(await router.answer(request) == answer)
        }
    }
}
