import JSON
import Load
import NIOCore
import Testing

/// Runs a test with a fleet that has no nodes yet. A failure shows the logs of the nodes.
func withFleet(
    binary: String = ServerProcess.binary, flags: [String] = [],
    sourceLocation: SourceLocation = #_sourceLocation, _ body: (Fleet) async throws -> Void
) async throws {
    let fleet = try await Fleet(binary: binary, flags: ["--drain-spread", "200ms"] + flags)
    do {
        try await body(fleet)
    } catch {
        Issue.record("SEED=\(seed) \(error)\n\(fleet.tail(25))", sourceLocation: sourceLocation)
    }
    try await fleet.end()
}

extension Fleet {
    /// Sends SIGTERM to all these nodes at once, and waits for their exit.
    func stop(_ nodes: [Node]) async throws {
        for node in nodes { node.terminate() }
        for node in nodes { try #require(try await node.ended() == .exit(0), "\(node.name)") }
    }

    /// Kills these nodes. All are suspended first, so that none reacts to the end of another.
    func crash(_ nodes: [Node]) async throws {
        for node in nodes { node.suspend() }
        for node in nodes { node.kill() }
        for node in nodes { _ = try await node.ended() }
    }

    /// Starts a node that has ended again, with its name, directory and ports.
    @discardableResult
    func restart(_ node: Node, flags: [String] = []) async throws -> Node {
        let ports = ["gossip", "link", "players", "admin"].flatMap { port in
            node.address(of: port).map { ["--\(port)", $0] } ?? []
        }
        return try await start(node.mode, name: node.name, flags: ports + flags)
    }

    /// Seats fast players at the running balancers, and returns when each has made a move.
    func play(tables: Int, houseRules: [HouseRule] = []) async throws -> SimulatedClients {
        var options = SimulatedClients.Options()
        (options.tables, options.seed) = (tables, seed)
        (options.houseRules, options.players) = (houseRules, houseRules.seats)
        options.think = .milliseconds(20)...(.milliseconds(50))
        let clients = try await SimulatedClients(options)
        try await clients.setEndpoints(of: balancers)
        try await clients.startPlaying()
        return clients
    }
}

extension SimulatedClients {
    /// Waits until this many more moves are acknowledged at all tables together.
    func waitForMoves(count: Int) async throws {
        let total = try await statistics.moves + count
        try await poll(until: "\(count) moves") { try await statistics.moves >= total }
    }

    /// Ends the run. Apart from closed sockets, players must have seen no problem.
    @discardableResult
    func finishAfterRestarts(
        newDeals: Int, sourceLocation: SourceLocation = #_sourceLocation
    ) async throws -> ClientStatistics {
        let statistics = try await finish()
        let problems = statistics.problems.filter { !$0.hasPrefix("closed:") }
        try #require(problems.isEmpty, "\(problems.prefix(10))", sourceLocation: sourceLocation)
        try #require(statistics.newDeals == newDeals, sourceLocation: sourceLocation)
        return statistics
    }
}

extension Party {
    /// Opens a room that waits for more players, and returns its code.
    mutating func openRoom() async throws -> JSONValue {
        let host = try await arrive()
        return .string(try await ask(host, ["type": "create", "name": "host"]).text("room"))
    }

    /// The first reply other than `unavailable` to a new connection that wants to watch a room.
    static func watch(_ room: JSONValue, at node: Node) async throws -> JSONValue {
        var reply = JSONValue.null
        try await poll(until: "\(node.name) has an answer about \(room)") {
            var party = Party(port: try #require(node.playersPort))
            reply = try await party.ask(party.arrive(), ["type": "watch", "room": room])
            try await party.drop(0)
            return reply["code"] != "unavailable"
        }
        return reply
    }
}

extension Node {
    /// The texts of the alarms in this node's status.
    var alarms: [String] {
        get async throws {
            try await AdminPort.ask("/v1/status", self)["alarms"]?.array?
                .compactMap { $0["text"]?.string } ?? []
        }
    }
}
