internal import Core
internal import JSON
internal import NIOCore
internal import Referee

/// The simulated players of one room, with a referee that checks all messages that they get. Used
/// only on the clients' event loop.
final class SimulatedTable: CustomStringConvertible {
    let index: Int
    unowned let pool: TablePool
    var referee = MatchReferee()
    private var players: [SimulatedPlayer] = []
    /// The room code; nil until the first player has created the room.
    private(set) var code: String?
    /// The reasons that players got when the server ended the room too early; nil while it exists.
    private(set) var ending: [String]?
    private(set) var lastAnswered = NIODeadline.uptimeNanoseconds(0)
    /// The latest version in an `ok`. A player who resumes must not get an older state.
    private(set) var acknowledgedVersion = 0
    /// When the latest moves were sent, to measure the time until their events. A player can't be
    /// further behind than two tricks, since the table then waits for that player.
    private var movesSent: [(move: SeatMove, at: NIODeadline)] = []
    private static let movesSentMax = 12
    private var generator: SplitMix64
    /// Numbers the players as persons. It ignores the seed, since the users of two runs must differ.
    private let firstKey = Int64.random(in: 1..<1 << 52)
    private(set) var isConcluded = false
    private var acknowledgedMoves = 0
    /// Whether the players leave before the end of the match.
    private var isLeaving = false
    /// After so many moves on average, the players of a page leave, and as often one reloads it. At a move every
    /// 3 s, that is 20 minutes.
    static let movesPerVisit = 400
    /// nil if the first player creates the room.
    private var order: (table: any TableOrder, done: EventLoopPromise<any TableOrder>)?
    var isOrdered: Bool { order != nil }

    private struct SeatMove: Equatable {
        let seat: Int?
        /// The card that is played, or the type of another move's event.
        let what: String
    }

    init(
        _ index: Int, pool: TablePool,
        order: (any TableOrder, EventLoopPromise<any TableOrder>)? = nil
    ) {
        self.index = index
        self.pool = pool
        self.order = order
        code = order?.0.room
        // Ordered tables come and go, so `waitForMoves` must not wait for later ones.
        if order != nil { lastAnswered = .now() }
        generator = SplitMix64(seed: pool.generator.next())
        for _ in 0..<(order?.0.tokens.count ?? pool.options.players) {
            players.append(SimulatedPlayer(viewer: referee.addViewer(), table: self))
        }
    }

    var isEnded: Bool { ending != nil }
    var isSeated: Bool { isEnded || players.allSatisfy(\.hasSeat) }
    var isPlaying: Bool { isEnded || players.allSatisfy(\.hasMoved) }
    /// Whether no reply and no move is pending.
    var isIdle: Bool { isEnded || players.allSatisfy(\.isIdle) }

    /// Whether all players have got the same events.
    var isShown: Bool { isEnded || referee.isShownToAll }

    var description: String {
        "table \(index) \(code ?? "-") version \(referee.version): "
            + players.map(\.description).joined(separator: "; ")
    }

    /// Slow moves whose answer has not arrived yet.
    var unanswered: [ClientStatistics.SlowMove] {
        guard !isEnded else { return [] }
        let now = NIODeadline.now()
        return players.compactMap(\.moveSent).filter { now - $0 > ClientStatistics.slow }.map {
            ClientStatistics.SlowMove(table: index, sent: $0, answered: now)
        }
    }

    /// Connects the players. If the first one creates the room, the others follow when it exists.
    func begin() {
        for player in code == nil && !pool.options.isStaked ? [players[0]] : players {
            player.connect()
        }
    }

    /// Makes all players reconnect with their tokens and ask for the whole state.
    func rejoinAll() {
        guard !isEnded else { return }
        for player in players { player.rejoin() }
    }

    /// Ends the match: the referee reports missing messages, and the players leave.
    func conclude() {
        guard !isConcluded else { return }
        isConcluded = true
        if !isEnded { referee.finish() }
        pool.seated -= seated
        for player in players {
            player.leave()
            player.drop()
        }
        guard var order else { return }
        order.table.conclude(by: referee)
        order.done.succeed(order.table)
    }

    /// Players who have a connection and a seat now.
    var seated: Int { players.count(where: \.isJoined) }

    /// Closes the table if a player never got a seat.
    ///
    /// - Returns: the number of such players. If it is 0, the table stays open.
    func closeIfUnseated() -> Int {
        let unseated = players.count { !$0.hasSeat }
        guard unseated > 0, !isEnded else { return 0 }
        abandon()
        return unseated
    }

    private func abandon() {
        ending = []
        conclude()
    }

    // MARK: Reports of the players

    /// The first message of a player who has no token yet.
    func joinRequest(of player: SimulatedPlayer) -> JSONValue {
        if let order = order?.table {
            let token = order.tokens[player.viewer]
            return ["type": "join", "room": .string(order.room), "auth": .string(token)]
        }
        let name = JSONValue.string("t\(index)p\(player.viewer)")
        guard !pool.options.isStaked else { return ["type": "quick", "name": name] }
        guard player.viewer > 0, let code else {
            return [
                "type": "create", "name": name,
                "options": [
                    "target": .int(Int64(pool.options.target)), "turn_seconds": 120,
                ],
            ]
        }
        return ["type": "join", "room": .string(code), "name": name]
    }

    /// Adds the house rules and the user to a request for a seat.
    func completing(_ request: JSONValue, of player: SimulatedPlayer) -> JSONValue {
        var request = pool.options.houseRules.adding(to: request)
        let key = firstKey + Int64(player.viewer)
        request["options"]?["stand_in"] = true
        if pool.options.imitatesPage {
            request["key"] = .int(key)
            request["options"]?["hosted"] = true
        }
        if let signer = pool.options.signer, let name = request["name"]?.string {
            request["auth"] = .string(signer.token(of: "load-\(key)", name: name, pool: poolClaim))
        }
        return request
    }

    private var poolClaim: JSONValue? {
        guard pool.options.isStaked else { return nil }
        var claim = pool.options.houseRules.adding(to: [
            "pool": .string("load-\(firstKey)"), "on_absence": "forfeit",
            "bots": .bool(players.count < pool.options.houseRules.seats),
            "options": ["target": .int(Int64(pool.options.target)), "turn_seconds": 120],
        ])
        claim["options"]?["hosted"] = nil
        return claim
    }

    /// A player has got a seat, or has resumed.
    ///
    /// - Parameter minimum: the latest version that was acknowledged before. An older state lacks
    ///   moves.
    func joined(_ player: SimulatedPlayer, at version: Int, minimum: Int) {
        if version < minimum {
            pool.statistics.lostMoves.append(
                "table \(index): joined at \(version) after an ok at \(minimum)")
        }
        guard code == nil else { return }
        code = referee.room(of: player.viewer)
        guard !pool.options.isStaked else { return }
        guard players.count > 1 else { return player.request(["type": "bots"]) }
        for other in players.dropFirst() { other.connect() }
    }

    func sent(_ move: Move, by player: SimulatedPlayer, at time: NIODeadline) {
        let what =
            switch move {
            case .trump: "trump"
            case .noTrump: "no_trump"
            case .redeal: "redeal"
            case .discard: "discarded"
            case .draw: "drew"
            case .play(let card, _, _): card.description
            }
        switch move {
        case .trump, .play: break
        case .noTrump, .redeal, .discard, .draw: pool.statistics.houseMoves += 1
        }
        if movesSent.count == Self.movesSentMax { movesSent.removeFirst() }
        movesSent.append((SeatMove(seat: referee.seat(of: player.viewer), what: what), time))
        order?.table.lastMove = time
    }

    func received(_ message: JSONValue, by viewer: Int) {
        let known = referee.faults.count
        referee.received(message, by: viewer)
        pool.faultCount += referee.faults.count - known
        order?.table.record(message, of: viewer)
    }

    /// A player received an event. Seat and card identify the move, since a seat plays a card only
    /// once in a hand.
    func received(_ event: JSONValue) {
        let what: String? =
            switch event["type"]?.string {
            case "played": event["card"]?.string
            case "trump", "no_trump", "redeal", "discarded", "drew": event["type"]?.string
            default: nil
            }
        guard let what else { return }
        let move = SeatMove(seat: event["seat"]?.int, what: what)
        guard let sent = movesSent.last(where: { $0.move == move })?.at else { return }
        pool.record(.now() - sent)
    }

    /// The server acknowledged a move.
    func answered(sent: NIODeadline, version: Int) {
        pool.statistics.moves += 1
        acknowledgedMoves += 1
        if pool.options.imitatesPage, draw(oneOf: Self.movesPerVisit) { isLeaving = true }
        lastAnswered = .now()
        acknowledgedVersion = max(acknowledgedVersion, version)
        guard lastAnswered - sent > ClientStatistics.slow,
            pool.statistics.slowMoves.count < ClientStatistics.slowMovesMax
        else { return }
        pool.statistics.slowMoves.append(
            ClientStatistics.SlowMove(table: index, sent: sent, answered: lastAnswered))
    }

    func reportLostMove(_ what: String) {
        pool.statistics.lostMoves.append("table \(index): \(what)")
    }

    func reportUnexpected(_ what: String) {
        pool.statistics.unexpectedMessages.append("table \(index): \(what)")
    }

    /// The server ended the room. This is a problem unless the match was over.
    func ended(_ how: String) {
        // No player can return to an ordered room, so its caller must not wait.
        defer { if order != nil, !isConcluded { replace() } }
        guard pool.isOver || !referee.isOver else { return }
        if !isEnded { pool.statistics.movesOfEndedRooms += acknowledgedMoves }
        ending = (ending ?? []) + [how]
        pool.statistics.endedRooms[index, default: []].append(how)
    }

    /// Counts the room as lost if its match is not over and none of its players is in it.
    func endIfUnreachable() {
        guard code != nil, !isEnded, !isConcluded, !referee.isOver, seated == 0 else { return }
        ended("no player could return to the room")
    }

    /// Lets the player whose turn it is move at once.
    func moveNow() {
        for player in players { player.makeMove() }
    }

    func scheduleMoves() {
        for player in players { scheduleMove(of: player) }
    }

    /// Schedules a move if the player can make one. Called after each of its messages, since the
    /// turn may have changed. After the match, starts the next one.
    func scheduleMove(of player: SimulatedPlayer) {
        guard !pool.isOver else { return }
        guard !referee.isOver, !isLeaving else {
            // The players do not get the last frame at the same time.
            if players.allSatisfy(\.isIdle), referee.isShownToAll, !isConcluded { replace() }
            return
        }
        if pool.options.isHosted { startIfFull() }
        guard player.isFree, !pool.isHeld, referee.canMove(player.viewer) else { return }
        let bounds = pool.options.think
        let time = Int64.random(
            in: bounds.lowerBound.nanoseconds...bounds.upperBound.nanoseconds, using: &generator)
        player.scheduleMove(in: .nanoseconds(time))
    }

    /// Whether it is the turn of this player, or of the one before.
    func isTurnNear(_ player: SimulatedPlayer) -> Bool {
        guard let turn = referee.turn(of: player.viewer)?.seat else { return false }
        return [turn, (turn + 1) % pool.options.houseRules.seats].contains(
            referee.seat(of: player.viewer))
    }

    /// The host must start the match.
    private func startIfFull() {
        guard acknowledgedMoves == 0 else { return }
        for player in players where player.isIdle {
            let chart = referee.chart(of: player.viewer)
            guard chart.phase == .waiting, !chart.seats.contains(nil),
                chart.host == referee.seat(of: player.viewer)
            else { continue }
            player.request(["type": "start"])
        }
    }

    func choose(for player: SimulatedPlayer) -> Move? {
        guard !pool.isOver, !isEnded else { return nil }
        return referee.choose(for: player.viewer, using: &generator)
    }

    /// A random time from this one to its double, so that refused players do not return together.
    func spread(_ time: TimeAmount) -> TimeAmount {
        time + .nanoseconds(.random(in: 0...time.nanoseconds, using: &generator))
    }

    func draw(oneOf count: Int) -> Bool { Int.random(in: 0..<count, using: &generator) == 0 }

    private func replace() {
        conclude()
        if order == nil { pool.replace(self) } else { pool.remove(self) }
    }
}
