internal import JSON
package import NIOCore
internal import Sockets

/// Simulated players who play whole matches against a cluster, and check what they receive.
///
/// They reconnect and continue whatever happens to the cluster. All of them run on one event loop
/// of their own. The methods may be called from any thread.
package final class SimulatedClients: Sendable {
    package struct Options: Sendable {
        package var tables = 8
        /// Simulated players at each table. Bots of the server have the other seats.
        package var players = 4
        /// How long a player waits before a move: a random time in this range.
        package var think = TimeAmount.milliseconds(60)...TimeAmount.milliseconds(180)
        /// Points that win a match.
        package var target = 25
        /// Whether a new match follows one that was played to its end.
        package var playsAgain = true
        package var houseRules: [HouseRule] = []
        /// Whether the players imitate the web page with its pings. They also come and go then.
        package var imitatesPage = false
        /// Nil for guests.
        package var signer: UserSigner?
        /// Whether the users of each table meet in a pool in which an absent user forfeits.
        package var isStaked = false
        package var seed: UInt64 = 1
        /// How long connecting may take.
        package var connectTimeMax = TimeAmount.seconds(1)
        /// The local addresses that tables connect from; empty leaves them to the kernel.
        package var sources: [SocketAddress] = []
        /// Where players go after a connection has failed.
        package var fallbacks: [Endpoint] = []
        /// The tables that this process plays, if several processes share a run.
        package var share = TableShare()

        package init() {}

        /// The number of tables for this many players. The last table gets its full number of
        /// players, so that its match can start.
        package func tables(for count: Int) -> Int { (count + players - 1) / players }

        /// Whether the rooms have a host who starts the match.
        var isHosted: Bool { !isStaked && (imitatesPage || !houseRules.isEmpty) }
    }

    /// How much later one player may get a frame than another.
    private static let lastFramesMax = TimeAmount.seconds(5)
    /// How long a player may wait for a seat at the end of a run.
    private static let lastSeatsMax = TimeAmount.seconds(10)

    /// So many tables reconnect at a time for the last check. All at once would overload a cluster.
    private static let rejoiningTablesMax = 128

    private let loop = SocketLoop()
    private let pool: NIOLoopBound<TablePool>

    /// - Parameter onSample: called once a second on the clients' event loop.
    package init(
        _ options: Options, onSample: (@Sendable (ClientSample) -> Void)? = nil
    ) async throws {
        pool = try await loop.submit { [loop] in
            let pool = NIOLoopBound(TablePool(options, loop: loop), eventLoop: loop)
            loop.scheduleRepeatedTask(initialDelay: .seconds(1), delay: .seconds(1)) { _ in
                pool.value.takeSample(onSample)
            }
            return pool
        }.get()
    }

    /// Sets where players connect from now on. A lost connection counts as a problem only while its
    /// endpoint is in this list. So remove an endpoint before you stop its balancer.
    package func setEndpoints(_ endpoints: [Endpoint]) async throws {
        try await withPool { $0.endpoints = endpoints }
    }

    /// The same with the endpoints of these nodes.
    package func setEndpoints(of balancers: [Node]) async throws {
        try await setEndpoints(balancers.compactMap(\.endpoint))
    }

    /// Opens tables until there are this many. Does nothing if there are more.
    package func grow(to tables: Int) async throws {
        try await withPool { $0.open(tables) }
    }

    /// Opens all tables, and returns when every player has made a move.
    package func startPlaying(within time: TimeAmount = .seconds(60)) async throws {
        try await withPool { $0.open($0.options.tables) }
        try await until("a move by every player", within: time) {
            try await withPool { $0.tables.allSatisfy(\.isPlaying) }
        }
    }

    /// Plays an ordered match, and returns when it is over, its room has ended, or `abort` is
    /// called.
    package func play(_ order: any TableOrder) async throws -> any TableOrder {
        try await loop.flatSubmit { [pool] in pool.value.open(order) }.get()
    }

    /// Keeps the players from moving by themselves, or lets them play on.
    package func hold(_ isHeld: Bool) async throws {
        try await withPool { pool in
            pool.isHeld = isHeld
            for table in pool.tables { table.scheduleMoves() }
        }
    }

    /// Makes one move at each table of players who are held.
    package func moveOnce() async throws {
        try await withPool { pool in
            for table in pool.tables { table.moveNow() }
        }
    }

    package var statistics: ClientStatistics {
        get async throws { try await withPool { $0.currentStatistics() } }
    }

    /// Waits until the server has answered a new move at every table, except those whose room
    /// ended.
    package func waitForMoves(within time: TimeAmount = .seconds(30)) async throws {
        let start = NIODeadline.now()
        do {
            try await until("a move at every table", within: time) {
                try await withPool { pool in
                    pool.tables.allSatisfy { $0.isEnded || $0.lastAnswered > start }
                }
            }
        } catch is ConditionNotMet {
            let stuck = try await withPool { pool in
                pool.tables.filter { !$0.isEnded && $0.lastAnswered <= start }
                    .map(\.description)
            }
            throw ConditionNotMet(what: "a move at \(stuck.count) tables: \(stuck.prefix(5))")
        }
    }

    /// Closes all tables at which a player never got a seat. Tables that have just opened get time
    /// to fill, unless the server refuses a player. No new match starts after this.
    package func closeUnseatedTables() async throws {
        let refusals = try await withPool { pool in
            pool.isOver = true
            return pool.statistics.refusals
        }
        do {
            try await until("the last seats", within: Self.lastSeatsMax) {
                try await withPool { pool in
                    pool.tables.allSatisfy(\.isSeated)
                        || pool.statistics.refusals != refusals
                }
            }
        } catch is ConditionNotMet {
            // The players without a seat are counted below.
        }
        try await withPool { pool in
            for table in pool.tables { pool.statistics.unseated += table.closeIfUnseated() }
        }
    }

    /// Ends all matches at once. Players who are connected leave their rooms. Must not follow
    /// `finish`.
    package func abort() async throws -> ClientStatistics {
        let statistics = try await withPool { pool in
            defer { for table in pool.tables { table.conclude() } }
            return pool.currentStatistics()
        }
        try await loop.shutdownGracefully()
        return statistics
    }

    /// Ends the run with a last check.
    ///
    /// The players stop moving and reconnect with their tokens. The referee compares the state that
    /// they get with the earlier events. Then every request must have got its reply.
    package func finish(within time: TimeAmount = .seconds(30)) async throws -> ClientStatistics {
        try await withPool { $0.isOver = true }
        try await waitUntilIdle("the last replies", within: time)
        try await rejoinAll(within: time)
        try await waitUntilIdle("the last states", within: time)
        do {
            try await until("the last frames", within: Self.lastFramesMax) {
                // Turns go on timing out, so in a crowd some frame is always on its way.
                try await withPool { pool in
                    for table in pool.tables where table.isShown { table.conclude() }
                    return pool.tables.allSatisfy(\.isConcluded)
                }
            }
        } catch is ConditionNotMet {
            // `conclude` reports each player who did not get a frame as a fault.
        }
        let statistics = try await withPool { pool in
            for table in pool.tables { table.conclude() }
            return pool.currentStatistics()
        }
        try await loop.shutdownGracefully()
        return statistics
    }

    private func rejoinAll(within time: TimeAmount) async throws {
        let count = try await withPool { $0.tables.count }
        for start in stride(from: 0, to: count, by: Self.rejoiningTablesMax) {
            try await waitUntilIdle(
                "the last states", from: max(0, start - Self.rejoiningTablesMax), within: time)
            try await withPool { pool in
                for table in pool.tables.dropFirst(start).prefix(Self.rejoiningTablesMax) {
                    table.rejoinAll()
                }
            }
        }
    }

    private func waitUntilIdle(_ what: String, from first: Int = 0, within time: TimeAmount)
        async throws
    {
        do {
            try await until(what, within: time) {
                try await withPool { $0.tables.dropFirst(first).allSatisfy(\.isIdle) }
            }
        } catch is ConditionNotMet {
            let busy = try await withPool { pool in
                let busy = pool.tables.filter { !$0.isIdle }
                for table in busy { table.endIfUnreachable() }
                return busy.map(\.description)
            }
            throw ConditionNotMet(what: "\(what): \(busy.prefix(5))")
        }
    }

    private func withPool<Value: Sendable>(
        _ body: @escaping @Sendable (TablePool) -> Value
    ) async throws -> Value {
        try await loop.submit { [pool] in body(pool.value) }.get()
    }
}

/// A house rule of docs/playing.md#house-rules that simulated players can choose for their tables.
package enum HouseRule: String, CaseIterable, Sendable {
    case twoPlayers = "two-players"
    case threePlayers = "three-players"
    case noTrump = "no-trump"
    case redeal
}

extension [HouseRule] {
    /// The number of seats at a table with these rules.
    package var seats: Int { contains(.twoPlayers) ? 2 : contains(.threePlayers) ? 3 : 4 }

    /// Adds the rules to a `create`, `join` or `resume`.
    func adding(to request: JSONValue) -> JSONValue {
        guard !isEmpty else { return request }
        var request = request
        request["options"]?["hosted"] = true
        request["options"]?["players"] = .int(Int64(seats))
        request["options"]?["no_trump"] = .bool(contains(.noTrump))
        request["options"]?["redeal"] = .bool(contains(.redeal))
        return request
    }
}
