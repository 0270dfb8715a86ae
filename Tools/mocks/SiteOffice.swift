import Core
import HTTPClient
package import JSON
package import Load
import NIOCore
import NIOPosix
import Platform
import Synchronization

/// The part of a game site that signs its users' tokens and orders matches.
package final class SiteOffice: Sendable {
    package let endpoint: MockSite
    package let secret = SiteSecret()
    package let secretFile: String
    private let key = SiteSecret()
    private let folder: String
    private let clients = Mutex<[HTTPClient]>([])
    private let requestsCount = Atomic(0)

    /// The number of requests at a time to one node.
    package static let connectionsMax = 64

    /// The path and query of the webhook.
    package static let target = "/hook?key=1"

    package init(endpoint: MockSite) throws {
        self.endpoint = endpoint
        folder = "/tmp/hokmd-site-\(UInt64.random(in: 0 ... .max))"
        secretFile = "\(folder)/secret"
        try Folder.make(folder)
        try PrivateFile.create(secretFile, Array(secret.line.utf8))
        let keys: JSONValue = [
            "keys": [["kty": "oct", "alg": "HS256", "k": .string(Base64URL.encode(key.bytes))]]
        ]
        try PrivateFile.create("\(folder)/keys", keys.bytes)
    }

    deinit { _ = try? ChildProcess.start(["rm", "-rf", folder]) }

    /// The options that connect a node to this site.
    package var flags: [String] {
        [
            "--auth", "required", "--auth-keys-file", "\(folder)/keys",
            "--webhook-url", "http://127.0.0.1:\(endpoint.port)\(Self.target)",
            "--webhook-secret-file", secretFile,
        ]
    }

    /// Sets the nodes whose admin ports get the requests, in turn.
    package func use(_ nodes: [Node]) async throws {
        try await until("the admin ports") { nodes.allSatisfy { $0.address(of: "admin") != nil } }
        let fresh = nodes.compactMap { HTTPEndpoint("http://\($0.address(of: "admin") ?? "")") }.map
        {
            HTTPClient(
                $0, keptConnectionsMax: Self.connectionsMax,
                on: NIOSingletons.posixEventLoopGroup.next())
        }
        clients.withLock { $0 = fresh }
    }

    package static func users(of id: String) -> [String] { (0..<4).map { "\(id)-user\($0)" } }

    /// Orders a match of four users, and returns the code of its room.
    @discardableResult
    package func order(_ id: String, target: Int = 1) async throws -> String {
        let order: JSONValue = [
            "seats": .array(Self.users(of: id).map { ["user": .string($0)] }),
            "options": ["target": .int(Int64(target)), "turn_seconds": 120],
            "join_within": "10m", "ref": ["match": .string(id)],
        ]
        let match = try await ask("PUT", "/v1/matches/\(id)", order.bytes)
        guard let room = match["room"]?.string else {
            throw ConditionNotMet(what: "a room for \(id): \(match)")
        }
        return room
    }

    /// Orders a match, and lets its users play it.
    package func play(_ id: String, target: Int = 1, on players: SimulatedClients)
        async throws -> OrderedTable
    {
        let room = try await order(id, target: target)
        try Task.checkCancellation()
        let table = OrderedTable(room: room, tokens: Self.users(of: id).map(token))
        guard let played = try await players.play(table) as? OrderedTable else {
            preconditionFailure("the players return the order that they got")
        }
        return played
    }

    /// Repeats a request while the cluster is unavailable, as a site must.
    @discardableResult
    package func ask(_ method: String, _ path: String, _ body: [UInt8] = []) async throws
        -> JSONValue
    {
        let deadline = NIODeadline.now() + .seconds(200)
        while true {
            try Task.checkCancellation()
            let number = requestsCount.add(1, ordering: .relaxed).newValue
            let client = clients.withLock { $0[number % $0.count] }
            let response = try? await client.response(
                to: .init(method, path, body: body), until: deadline)
            if let response, response.isSuccess { return try JSONValue.parse(response.body) }
            guard response == nil || response?.status == 503, .now() < deadline else {
                throw ConditionNotMet(what: "\(method) \(path): \(response?.text ?? "no answer")")
            }
            try await pause(.milliseconds(100))
        }
    }

    package func token(of user: String) -> String {
        let header: JSONValue = ["alg": "HS256"]
        let claims: JSONValue = [
            "sub": .string(user), "name": .string(String(user.suffix(5))),
            "exp": .int(SystemClock.seconds + 3_600),
        ]
        let content = "\(Base64URL.encode(header.bytes)).\(Base64URL.encode(claims.bytes))"
        return "\(content).\(Base64URL.encode(key.code(of: Array(content.utf8))))"
    }
}

/// Calls `work` for each number, with at most `width` calls at a time, and returns the values by
/// number.
package func concurrently<Value: Sendable>(
    _ numbers: Range<Int>, width: Int, _ work: @escaping @Sendable (Int) async throws -> Value
) async throws -> [Int: Value] {
    try await withThrowingTaskGroup(of: (Int, Value).self) { group in
        var values: [Int: Value] = [:]
        for (started, number) in numbers.enumerated() {
            if started >= width, let (done, value) = try await group.next() { values[done] = value }
            group.addTask { (number, try await work(number)) }
        }
        for try await (done, value) in group { values[done] = value }
        return values
    }
}
