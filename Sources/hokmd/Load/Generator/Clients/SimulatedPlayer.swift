internal import Core
internal import JSON
internal import NIOCore
internal import Referee

/// A simulated player: it joins, moves on its turn, and reconnects after each lost connection. Used
/// only on the clients' event loop.
final class SimulatedPlayer: CustomStringConvertible {
    /// The player's number at the table's referee.
    let viewer: Int
    private unowned let table: SimulatedTable
    private var socket: PlayerSocket?
    private var endpoint: Endpoint?
    /// The number of the current connection. Events of earlier ones are ignored.
    private var connection = 0
    /// The connection to which the player moves, until it is open and no reply is pending.
    private var second: (socket: PlayerSocket, endpoint: Endpoint, isOpen: Bool)?
    /// The connection from which the player has moved, until the new one has the seat.
    private var former: PlayerSocket?
    private var tries = 0
    /// How many connections have failed since the last `joined`.
    private var failures = 0
    /// How often the answer was `overloaded` since then.
    private var overloads = 0
    /// When the player started to connect, or after that, to ask for a seat.
    private var began = NIODeadline.uptimeNanoseconds(0)
    private var nextID = 1
    /// The ids of requests without a reply.
    private var unanswered: Set<Int> = []
    /// The move that was sent last, until its reply arrives.
    private var move: (id: Int, sent: NIODeadline, turn: Turn)?
    /// Whether a move is scheduled.
    private var isThinking = false
    /// Whether the current connection has a seat.
    private(set) var isJoined = false {
        didSet { if isJoined != oldValue { table.pool.seated += isJoined ? 1 : -1 } }
    }
    /// Whether any connection had a seat.
    private var hasJoined = false
    /// Whether the server has acknowledged a move.
    private(set) var hasMoved = false
    /// Whether to ask for the whole state instead of the missed events.
    private var wantsState = false
    /// When the last connection with a seat ended.
    private var lostAt: NIODeadline?
    /// The latest acknowledged version of the table when this player asked to resume. The state
    /// that it gets must not be older.
    private var minimumVersion = 0
    /// The number of chat lines that the player sent.
    private var chatCount = 0
    /// The player's own chat lines that came back in events.
    private var receivedChat: Set<String> = []
    /// The latest turn whose move was acknowledged.
    private var acknowledgedTurn = Turn(hand: 0, ply: -1)
    /// Nil unless the player imitates the page.
    private var pings: PagePings?

    struct Turn: Comparable {
        let hand: Int
        let ply: Int

        static func < (one: Turn, other: Turn) -> Bool {
            (one.hand, one.ply) < (other.hand, other.ply)
        }
    }

    init(viewer: Int, table: SimulatedTable) {
        self.viewer = viewer
        self.table = table
        pings = table.pool.options.imitatesPage ? PagePings() : nil
    }

    /// Whether the player has a seat, and neither a reply nor a move is pending.
    var isIdle: Bool { unanswered.isEmpty && isJoined && !isThinking }
    /// Whether the player has ever got a seat.
    var hasSeat: Bool { table.referee.token(of: viewer) != nil }
    /// Whether the player can make the next move.
    var isFree: Bool { isJoined && move == nil && !isThinking }
    var moveSent: NIODeadline? { move?.sent }

    var description: String {
        "\(viewer) \(isJoined ? "joined" : "not joined") at \(endpoint?.authority ?? "-")"
            + " version \(table.referee.version(of: viewer))"
            + (move.map { " waits \((NIODeadline.now() - $0.sent).nanoseconds / 1_000_000) ms" }
                ?? "") + (isThinking ? " thinks" : "") + " unanswered \(unanswered.sorted())"
    }

    func connect() {
        let fallbacks = table.pool.options.fallbacks
        let endpoints = failures % 2 == 1 && !fallbacks.isEmpty ? fallbacks : table.pool.endpoints
        guard !endpoints.isEmpty, !table.isEnded else { return retry() }
        connection += 1
        nextID = 1
        unanswered = []
        began = .now()
        (socket, endpoint) = dial(endpoints, as: connection)
    }

    private func dial(_ endpoints: [Endpoint], as number: Int) -> (PlayerSocket, Endpoint) {
        // Players of one table use different balancers, and each try uses another one.
        let endpoint = endpoints[(table.index + viewer + tries) % endpoints.count]
        tries += 1
        let sources = table.pool.options.sources
        let source = sources.isEmpty ? nil : sources[table.index / endpoints.count % sources.count]
        let socket = PlayerSocket.connect(
            to: endpoint, from: source, within: table.pool.options.connectTimeMax,
            on: table.pool.loop, queue: table.pool.handshakes
        ) { [weak self] incoming in
            guard let self else { return }
            if number == connection { handle(incoming) }
            if number == connection + 1, second != nil { handleSecond(incoming) }
        }
        return (socket, endpoint)
    }

    // MARK: Moving to another balancer

    private func beginMove() {
        let endpoints = table.pool.endpoints + table.pool.options.fallbacks
        guard second == nil, isJoined, !endpoints.isEmpty else { return }
        let (socket, endpoint) = dial(endpoints, as: connection + 1)
        second = (socket, endpoint, isOpen: false)
    }

    private func handleSecond(_ incoming: PlayerSocket.Incoming) {
        switch incoming {
        case .open: second?.isOpen = true
        // The balancer repeats its request.
        case .closed, .refused: second = nil
        case .message: break
        }
        continueMove()
        table.scheduleMove(of: self)
    }

    private func continueMove() {
        guard let next = second, next.isOpen, unanswered.isEmpty else { return }
        second = nil
        former = exchange(&socket, with: next.socket)
        endpoint = next.endpoint
        connection += 1
        isJoined = false
        lostAt = .now()
        table.referee.disconnected(viewer)
        joinOrResume()
    }

    private func abandonMove() {
        second.take()?.socket.drop()
        former.take()?.drop()
    }

    // MARK: Playing

    /// Drops the connection and resumes on a new one with the whole state.
    func rejoin() {
        drop()
        table.referee.disconnected(viewer)
        wantsState = true
        isJoined = false
        connect()
    }

    /// Gives up the seat, so that the room does not wait for this player.
    func leave() {
        if isJoined { socket?.send(["type": "leave"]) }
    }

    /// Closes the connection without a close frame.
    func drop() {
        abandonMove()
        socket?.drop()
        socket = nil
        connection += 1
    }

    /// Sends a message that expects a reply.
    func request(_ message: JSONValue) {
        var message = message
        message["id"] = .int(Int64(nextID))
        unanswered.insert(nextID)
        nextID += 1
        table.referee.sent(message, by: viewer)
        socket?.send(message)
    }

    /// Makes a move after this time.
    func scheduleMove(in time: TimeAmount) {
        isThinking = true
        table.pool.schedule(in: time) { [weak self] in
            self?.isThinking = false
            if self?.table.pool.isHeld == false { self?.makeMove() }
        }
    }

    /// Makes a move now, if it is the player's turn.
    func makeMove() {
        guard isFree, let chosen = table.choose(for: self) else { return }
        if pings != nil, table.draw(oneOf: SimulatedTable.movesPerVisit) { return rejoin() }
        let message = chosen.message(id: nextID)
        let turn =
            if case .play(_, let hand, let ply) = chosen {
                Turn(hand: hand, ply: ply)
            } else {
                acknowledgedTurn
            }
        let now = NIODeadline.now()
        move = (nextID, now, turn)
        table.sent(chosen, by: self, at: now)
        request(message)
        guard table.draw(oneOf: 10) else { return }
        // Each chat line has another text, so that a repeated event is noticed.
        chatCount += 1
        request(["type": "say", "text": .string("\(table.index) \(viewer) \(chatCount)")])
    }

    /// Goes on until the connection ends.
    private func pingIfDue() {
        guard isJoined, !table.pool.isOver,
            let step = pings?.tick(isUrgent: table.isTurnNear(self), now: .now())
        else { return }
        if step.pings { request(["type": "ping"]) }
        table.pool.schedule(in: step.next) { [weak self, present = connection] in
            if self?.connection == present { self?.pingIfDue() }
        }
    }

    // MARK: Incoming messages

    private func handle(_ incoming: PlayerSocket.Incoming) {
        switch incoming {
        case .open:
            // At the end of the run all players reconnect at once, which would distort the
            // latencies.
            if !table.pool.isOver { table.pool.statistics.latencies.connect.record(.now() - began) }
            joinOrResume()
        case .message(let bytes): handle(table.pool.messages.parse(bytes, at: table.index))
        case .closed(let code): closed(code)
        case .refused(let reason, let retryAfter):
            table.pool.statistics.refusals[reason, default: 0] += 1
            closed(nil, retryAfter: retryAfter)
        }
    }

    private func joinOrResume() {
        table.referee.connected(viewer)
        began = .now()
        guard let token = table.referee.token(of: viewer) else {
            return request(table.completing(table.joinRequest(of: self), of: self))
        }
        minimumVersion = table.acknowledgedVersion
        let version = wantsState ? 0 : table.referee.version(of: viewer)
        request(
            table.completing(
                [
                    "type": "resume", "token": .string(token), "version": .int(Int64(version)),
                ], of: self))
    }

    private func handle(_ message: JSONValue) {
        table.received(message, by: viewer)
        pings?.lastFrame = .now()
        if let re = message["re"]?.int { unanswered.remove(re) }
        switch message["type"]?.string {
        case "joined":
            if !hasJoined { table.pool.statistics.latencies.join.record(.now() - began) }
            former.take()?.drop()
            isJoined = true
            hasJoined = true
            failures = 0
            overloads = 0
            if let lostAt {
                table.pool.statistics.resumeTimes.append(.now() - lostAt)
                table.pool.statistics.latencies.resume.record(.now() - lostAt)
                self.lostAt = nil
            }
            // Without a state the missed events follow, and the referee checks that none is
            // missing.
            let hasState = message["resumed"]?.bool == false
            table.joined(
                self, at: message["version"]?.int ?? 0, minimum: hasState ? minimumVersion : 0)
            pingIfDue()
        case "ok": acknowledged(message)
        case "error": refused(message)
        case "events": check(message["events"]?.array ?? [])
        case "move": beginMove()
        case "waiting": table.pool.statistics.waitingNotices += 1
        // Other notices are announcements of the operators.
        case "notice" where message["code"]?.string == "room_lost":
            table.ended("notice: \(message["text"]?.string ?? "")")
        // The protocol tells clients to ignore the frames that they don't need.
        default: break
        }
        continueMove()
        table.scheduleMove(of: self)
    }

    private func acknowledged(_ message: JSONValue) {
        guard let move, message["re"]?.int == move.id else { return }
        self.move = nil
        hasMoved = true
        acknowledgedTurn = max(acknowledgedTurn, move.turn)
        table.answered(sent: move.sent, version: message["version"]?.int ?? 0)
    }

    /// Checks that no turn with an acknowledged move comes again, and that no chat line appears
    /// twice.
    private func check(_ events: [JSONValue]) {
        let seat = table.referee.seat(of: viewer)
        for event in events { table.received(event) }
        for event in events where event["seat"]?.int == seat {
            switch (event["type"]?.string, event["action"]?.string) {
            case ("turn", "play"):
                let turn = Turn(hand: event["hand"]?.int ?? 0, ply: event["ply"]?.int ?? 0)
                if turn <= acknowledgedTurn { table.reportLostMove("\(event) after its ok") }
            case ("said", _):
                let isNew = receivedChat.insert(event["text"]?.string ?? "").inserted
                if !isNew { table.reportUnexpected("twice: \(event)") }
            default: break
            }
        }
    }

    private func refused(_ message: JSONValue) {
        let code = message["code"]?.string ?? ""
        let isOfMove = move != nil && message["re"]?.int == move?.id
        if isOfMove { move = nil }
        switch code {
        // Fast players chat more than a site's match allows.
        case "rate_limited"
        where isJoined && !isOfMove && (table.isOrdered || table.pool.options.signer != nil): break
        // These are unexpected, since the player moves only when the referee has seen its turn.
        case "not_your_turn" where isJoined, "stale" where isJoined:
            table.reportUnexpected("\(message)")
        case "no_such_room": table.ended(code)
        // The token was valid, so the room no longer exists.
        case "bad_token" where !table.referee.isOver: table.ended(code)
        case "unavailable" where !isJoined, "overloaded" where !isJoined:
            table.pool.statistics.refusals[code, default: 0] += 1
            if code == "overloaded" {
                // Retries at a fixed interval would keep the cluster overloaded.
                connect(after: table.spread(.seconds(5 << Int64(min(overloads, 3)))))
                overloads += 1
            } else {
                retry()
            }
        default: table.reportUnexpected("\(message)")
        }
    }

    private func closed(_ code: Int?, retryAfter: TimeAmount? = nil) {
        let wasJoined = isJoined
        abandonMove()
        socket = nil
        isJoined = false
        move = nil
        unanswered = []
        table.referee.disconnected(viewer)
        guard !table.isEnded else { return }
        if let endpoint, wasJoined, !table.referee.isOver,
            (table.pool.endpoints + table.pool.options.fallbacks).contains(endpoint)
        {
            let text = code.map { "\($0)" } ?? "no code"
            table.pool.statistics.closedSockets.append(
                "table \(table.index) seat \(viewer): \(text)")
            // Unlike the restart of a balancer, this tells the player to stay away for a while.
            if code == 1013 { table.pool.statistics.refusals["close code 1013", default: 0] += 1 }
        }
        if wasJoined { lostAt = .now() }
        // 20 ms after the first failure, then twice as long each time, up to 1.28 s.
        connect(
            after: retryAfter.map(table.spread) ?? TimeAmount(Self.redial.wait(after: failures)))
        failures += 1
    }

    private static let redial = Backoff(from: .milliseconds(20), upTo: .milliseconds(1_280))

    private func retry() { connect(after: .milliseconds(200)) }

    private func connect(after time: TimeAmount) {
        drop()
        let present = connection
        table.pool.schedule(in: time) { [weak self] in
            guard let self, self.connection == present else { return }
            self.connect()
        }
    }
}
