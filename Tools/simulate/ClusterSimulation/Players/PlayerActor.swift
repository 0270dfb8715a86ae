internal import Core
internal import Gossip
internal import JSON
internal import PlayerProtocol
internal import Referee
internal import Simulation

/// Simulates one player: joins a table, plays legal moves by what the server has shown, and resumes
/// the seat with its token after a lost connection.
final class PlayerActor {
    private enum Stage: Equatable {
        case disconnected(until: Instant)
        case connecting(SocketID)
        /// The player has requested its seat.
        case greeting(SocketID)
        case joined(SocketID)
        case done
    }

    let viewer: Int
    let isSpectator: Bool
    /// nil except at a table of friends.
    let friend: FriendActor?
    private unowned let table: PlayerTable
    private var bugs: FriendBugs
    private var stage: Stage
    private var node = 0
    /// How often the node had started when the connection was opened.
    private var startCount = 0
    private var nextID = 1
    /// Requests without a reply.
    private var unanswered: [Int: (type: String, at: Instant)] = [:]
    private var moveID: Int?
    private var thinkAt = Instant.never
    private var disconnectAt = Instant.never
    private var hasAskedForBots = false
    /// The newest acknowledged version of the table when this player connected. The server must
    /// show at least that.
    private var acknowledgedVersion = 0
    /// Since when the room has been paused.
    private var pausedAt = Instant.never
    private var connectUntil = Instant.never
    /// Since when the player has been trying to join.
    private var outSince = Instant.never

    private var clients: SimulatedPlayers { table.clients }

    /// How long a client waits for a connection.
    private static let connectMax = Duration.seconds(3)
    /// The longest time for an answer after the faults have ended.
    static let answerMax = Duration.seconds(5)

    init(viewer: Int, table: PlayerTable, isSpectator: Bool, at start: Instant) {
        self.viewer = viewer
        self.table = table
        self.isSpectator = isSpectator
        bugs = FriendBugs(table.clients.bug)
        friend = table.plan.map { FriendActor(viewer: viewer, table: table, plan: $0) }
        stage = .disconnected(until: start)
    }

    var isJoined: Bool { if case .joined = stage { true } else { false } }
    var isQuiet: Bool {
        if friend != nil, case .disconnected = stage { return true }
        return stage == .done || isJoined && unanswered.isEmpty
    }

    /// Since when the player has waited for an answer, or in a paused room.
    var waitsSince: Instant {
        socket == nil
            ? .never : unanswered.values.reduce(isJoined ? pausedAt : .never) { min($0, $1.at) }
    }

    private var socket: SocketID? {
        switch stage {
        case .disconnected, .done: nil
        case .connecting(let socket), .greeting(let socket), .joined(let socket): socket
        }
    }

    var nextDeadline: Instant {
        switch stage {
        case .disconnected(let until): table.isReady(for: self) ? until : .never
        case .joined:
            min(
                thinkAt, disconnectAt, friend?.nextStepAt ?? .never,
                table.wantsBots(self, now: .never) ? botsAt : .never)
        case .connecting: connectUntil
        case .greeting, .done: .never
        }
    }

    private var botsAt: Instant { hasAskedForBots ? .never : table.botsAt }

    func skipPastDeadline(now: Instant) {
        if case .disconnected(let until) = stage, until < now { stage = .disconnected(until: now) }
    }

    func wake(now: Instant) {
        switch stage {
        case .disconnected(let until) where until <= now && table.isReady(for: self):
            guard table.ending == nil else {
                stage = .done
                return
            }
            connect(now: now)
        case .joined:
            if botsAt <= now, table.wantsBots(self, now: now) {
                hasAskedForBots = true
                request(["type": "bots"])
            }
            if thinkAt <= now { move(now: now) }
            if let friend, friend.nextStepAt <= now { friend.step(as: self, now: now) }
            if disconnectAt <= now {
                disconnectAt = .never
                if clients.faultsEndedAt == nil { drop(now: now) }
            }
        case .connecting where connectUntil <= now:
            if let socket { clients.close(socket) }
            reconnectLater(now: now)
        default: break
        }
    }

    private func connect(now: Instant) {
        guard let gateway = clients.knownGateways.randomElement(using: &clients.generator) else {
            return reconnectLater(now: now)
        }
        node = gateway
        clients.reader?("player \(table.number).\(viewer) connects to n\(gateway)")
        outSince = min(outSince, now)
        connectUntil = now.advanced(by: Self.connectMax)
        stage = .connecting(clients.connect(self, to: gateway))
    }

    private func reconnectLater(_ wait: ClosedRange<Int> = 100...1_000, now: Instant) {
        let wait = clients.generator.pick(wait)
        if table.referee.token(of: viewer) == nil, !unanswered.isEmpty { clients.lostAnswer() }
        stage = .disconnected(until: now.advanced(by: .milliseconds(wait)))
        thinkAt = .never
        disconnectAt = .never
        moveID = nil
        unanswered = [:]
        nextID = 1
    }

    /// Drops the connection for no reason, and connects again later.
    func drop(for wait: ClosedRange<Int> = 0...1_000, now: Instant) {
        if let socket { clients.close(socket) }
        table.referee.disconnected(viewer)
        reconnectLater(wait, now: now)
    }

    func quit() {
        if let socket { clients.close(socket) }
        stage = .done
    }

    func request(_ message: JSONValue) {
        guard let socket else { return }
        var message = message
        message["id"] = .int(Int64(nextID))
        unanswered[nextID] = (message["type"]?.string ?? "", clients.now)
        nextID += 1
        clients.reader?("player \(table.number).\(viewer) sends \(message)")
        table.referee.sent(message, by: viewer)
        clients.send(bugs.sending(message).bytes, on: socket)
    }

    // MARK: Messages from the server

    func opened(now: Instant) {
        guard case .connecting(let socket) = stage else { return }
        stage = .greeting(socket)
        startCount = clients.startCount(of: node)
        table.referee.connected(viewer)
        acknowledgedVersion = table.acknowledgedVersion
        guard let token = table.referee.token(of: viewer) else {
            return greet(table.greeting(of: self))
        }
        let isAll = clients.generator.chance(0.2)
        let version = isAll ? 0 : table.referee.version(of: viewer)
        greet(["type": "resume", "token": .string(token), "version": .int(Int64(version))])
    }

    private func greet(_ message: JSONValue) {
        request(friend?.greeting(message) ?? message)
    }

    func received(_ bytes: [UInt8], now: Instant) {
        guard let parsed = try? JSONValue.parse(bytes) else {
            return table.expect(
                false, .eventsInOrder, "a player received a message that is not JSON")
        }
        guard let message = bugs.receiving(parsed, haveFaultsEnded: clients.faultsEndedAt != nil)
        else { return }
        clients.reader?("player \(table.number).\(viewer) receives \(message)")
        table.referee.received(message, by: viewer)
        friend?.received(message, now: now)
        clients.site?.oracle.received(message, in: table.referee.room(of: viewer), id: nil)
        if let moveID, message["re"]?.int == moveID, let sent = unanswered[moveID]?.at {
            clients.moveTimes?.add(sent.duration(to: now))
        }
        let requestType = message["re"]?.int.flatMap { unanswered[$0]?.type } ?? ""
        if let re = message["re"]?.int, message["type"] != "queued" || requestType == "sit" {
            unanswered[re] = nil
        }
        switch message["type"]?.string {
        case "joined": joined(message, now: now)
        case "ok":
            table.acknowledged(message["version"]?.int ?? 0)
            if message["re"]?.int == moveID { moveID = nil }
        case "error": refused(requestType, message, now: now)
        case "waiting": pausedAt = min(pausedAt, now)
        case "running": pausedAt = .never
        default: break
        }
        think(now: now)
        table.checkProgress(now: now)
    }

    private func joined(_ message: JSONValue, now: Instant) {
        guard case .greeting(let socket) = stage else { return }
        stage = .joined(socket)
        outSince = .never
        pausedAt = .never
        if table.isQuick { unanswered = unanswered.filter { $0.value.type != "quick" } }
        let version = message["version"]?.int ?? 0
        if message["resumed"]?.bool == false {
            table.expect(
                version >= acknowledgedVersion, .acknowledgedStays,
                "table \(table.number) is shown version \(version) after an ok at \(acknowledgedVersion)"
            )
        } else {
            clients.record(.resumed)
        }
        if let disconnectDelays = clients.disconnectDelays, clients.faultsEndedAt == nil {
            disconnectAt = now.advanced(by: .milliseconds(clients.generator.pick(disconnectDelays)))
        }
        table.joined(self, now: now)
    }

    private func refused(_ type: String, _ message: JSONValue, now: Instant) {
        if let moveID, message["re"]?.int == moveID { self.moveID = nil }
        let code = message["code"]?.string ?? ""
        guard !isJoined else {
            let hasSeat = table.referee.seat(of: viewer) != nil
            if friend != nil, Friend.mayBeRefused(type, with: code, hasSeat: hasSeat) { return }
            // Simulated players chat faster than a public table allows.
            if table.isQuick, type == "say", code == "rate_limited" { return }
            // The table may have changed while the player was thinking, for instance because a bot
            // moved for it.
            let isExpected = [
                "not_your_turn", "not_the_hakem", "stale", "match_over", "card_not_in_hand",
            ]
            .contains(code)
            return table.expect(
                isExpected, .inputOnce,
                "table \(table.number) received the unexpected error \(message) to \(type)")
        }
        switch code {
        case "unavailable", "overloaded":
            drop(now: now)
            stage = .disconnected(
                until: now.advanced(by: .milliseconds(clients.generator.pick(300...2_000))))
        case "bad_token" where clients.lacksKey(table.referee.token(of: viewer) ?? "", at: node):
            table.referee.disconnected(viewer)
            quit()
        case _ where friend?.recovers(from: code) == true:
            outSince = .never
            drop(now: now)
        case "room_full":
            table.referee.disconnected(viewer)
            quit()
        case "no_such_room", "bad_token":
            table.ended(code)
            table.referee.disconnected(viewer)
            quit()
        default:
            table.expect(
                false, .inputOnce, "table \(table.number) received the unexpected error \(message)")
        }
    }

    func closed(_ code: UInt16?, now: Instant) {
        guard stage != .done else { return }
        let wasJoined = isJoined
        table.referee.disconnected(viewer)
        reconnectLater(now: now)
        guard wasJoined, friend?.recovers(fromClose: code) != true else { return }
        switch code {
        case nil: clients.record(.dropped)
        case CloseCode.tryLater.rawValue: clients.record(.held)
        case CloseCode.restart.rawValue:
            table.expect(
                !clients.isOpen(node) || clients.startCount(of: node) != startCount || isLongBehind
                    || table.hasJumped,
                .socketsStay,
                "table \(table.number) player \(viewer) is closed with 1012 by the running n\(node)"
            )
        case CloseCode.left.rawValue where table.isOver: stage = .done
        default:
            table.expect(
                false, .socketsStay,
                "table \(table.number) player \(viewer) is closed with \(code ?? 0)")
        }
    }

    /// Whether the player missed at least a whole hand. A room keeps the events of the current hand
    /// and of the one before. A player who missed more is sent the whole table.
    private var isLongBehind: Bool {
        guard let code = table.roomCode else { return false }
        // The shortest hand has seven tricks, of three cards with house rules.
        let hand = friend == nil ? 28 : 21
        // A room whose players are all cut off plays on unseen.
        let newest = max(clients.oracle.newest(of: code), clients.runningVersion(of: code) ?? 0)
        return Int(newest) >= table.referee.version(of: viewer) + hand
    }

    // MARK: Moves

    private func think(now: Instant) {
        guard isJoined, !isSpectator, thinkAt == .never, moveID == nil, canMove else { return }
        thinkAt = max(now, friend?.awakeAt ?? now).advanced(
            by: .milliseconds(clients.generator.pick(clients.think)))
    }

    private var canMove: Bool {
        var generator = clients.generator
        return table.referee.choose(for: viewer, using: &generator) != nil
    }

    private func move(now: Instant) {
        thinkAt = .never
        guard isJoined, moveID == nil, !table.referee.lacksCards(viewer),
            let chosen = table.referee.choose(for: viewer, using: &clients.generator)
        else { return }
        moveID = nextID
        request(chosen.message(id: nextID))
        if clients.generator.chance(0.3) {
            request(["type": "say", "text": .string(table.nextText())])
        }
    }

    /// What this player still waits for after all faults have ended; nil if nothing.
    var remainingProblem: String? {
        switch stage {
        case .done: return nil
        case .disconnected, .connecting, .greeting:
            guard outSince != .never, outSince.duration(to: clients.now) > Self.answerMax else {
                return nil
            }
            return "player \(viewer) has not joined: \(stage)"
        case .joined:
            if pausedAt != .never { return "player \(viewer)'s room is still paused" }
            if let duty = friend?.stall.overdue(at: clients.now) {
                return "player \(viewer) still waits for \(duty)"
            }
            // Recent requests may still be on their way.
            let late = unanswered.first { $0.value.at.duration(to: clients.now) > Self.answerMax }
            return late.map { "player \(viewer) has no answer to its \($0.value.type)" }
        }
    }
}
