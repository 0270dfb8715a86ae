public import Core
internal import PlayerProtocol
internal import RoomMessages

/// The WebSocket of one player. It forwards messages to the event loop's `SessionTable` and carries
/// out the effects that the table returns.
public final class PlayerSession: WebSocketSession {
    let id: SessionID
    private let sessions: PlayerSessions
    private var connection: WebSocketConnection?
    /// Nil until the connection is open.
    private var answers: AnswerWatch?
    /// Nil until the session is in a room.
    private var story: SessionStory?
    var monitor: SessionMonitor
    /// When a connection beyond a limit closes; nil if it is within the limits, or its user has returned.
    private var refusalTime: Instant?

    /// Longer than a failover. After it, the client connects again.
    private static let returnTimeMax = Duration.seconds(10)

    init(id: SessionID, sessions: PlayerSessions, monitor: SessionMonitor) {
        self.monitor = monitor
        self.id = id
        self.sessions = sessions
    }

    public static func acceptance(_ limits: GatewayLimits) -> FrameParser.Acceptance {
        FrameParser.Acceptance(messageBytesMax: limits.gameMessageBytesMax, binary: false)
    }

    public static var whenReaderIsSlow: SlowReaderPolicy { .close }

    public func opened(_ connection: WebSocketConnection, now: Instant) {
        self.connection = connection
        answers = AnswerWatch(counters: connection.loop.counters)
        sessions.open(self, mayOnlyReturn: connection.peer.refused != nil, now: now)
        if connection.peer.refused != nil { refuse(at: now + Self.returnTimeMax) }
    }

    /// Checks a message that the session is about to carry out. The room decides whether a user returns.
    func screen(_ body: PlayerMessage.Body, of profile: ClientProfile, now: Instant) -> ErrorCode? {
        let mayBeReturn =
            switch body {
            case .resume, .input, .ping, .visit: true
            case .join: profile.user != nil
            case .quick: profile.user?.hasPreferences == true
            case .create, .watch: false
            }
        guard refusalTime != nil, !mayBeReturn else {
            return monitor.screen(body, of: profile, now: now)
        }
        refuse(at: now)
        return .overloaded
    }

    private func refuse(at time: Instant) {
        refusalTime = time
        connection?.wake(at: time)
    }

    public func received(text: RawSpan, now: Instant) {
        sessions.received(text, from: self, now: now)
    }

    public func received(binary: RawSpan, now: Instant) {
        preconditionFailure("the parser must refuse binary messages of players")
    }

    public func receivedPong(now: Instant) { sessions.heard(id, now: now) }

    public func tick(now: Instant) {
        sessions.tick(id, now: now)
        // After a handover this process gets no views, so it would never find a room that has moved.
        if connection?.isLeaving == true, sessions.hasLostRoom(id) {
            connection?.hurryMove(now: now)
        }
        if let refusalTime, refusalTime > now {
            connection?.wake(at: refusalTime)
        } else if refusalTime.take() != nil {
            connection?.peer.refused?.reportRefusal()
            connection?.close(.tryAgainLater, reason: "too many connections")
        }
        answers?.tick(now: now)
        connection?.answerDeadline = answers?.deadline ?? .never
        noteWaits(now: now)
        guard let connection, let activity = connection.lastActivity else { return }
        switch connection.presence?.tick(activity: activity, now: now) {
        case .ping: connection.ping(now: now)
        case .report:
            sessions.report(isSilent: true, of: id)
            note(story?.fellSilent())
        case .retract: sessions.report(isSilent: false, of: id)
        case .wait, nil: break
        }
    }

    public func askToMove() { sessions.askToMove(id) }

    public func closed(_ ending: WebSocketMachine.Ending, now: Instant) {
        answers?.closed(nil, now: now)
        noteWaits(now: now)
        note(
            story?.end(
                ending, roundTrip: connection?.pings.roundTrip,
                longestWait: answers?.longestWait ?? .zero, now: now))
        connection = nil
        monitor.closed(now: now)
        sessions.closed(id)
    }

    private func noteWaits(now: Instant) {
        if let wait = answers?.takeEndedWait(now: now) { note(story?.waited(wait)) }
        if let stall = connection?.pings.takeStall() { note(story?.stalled(stall)) }
    }

    private func note(_ note: RoomNote?) {
        if let note { sessions.note(note) }
    }

    private func measure(_ step: RequestStep, on connection: WebSocketConnection) {
        let now = connection.loop.now
        if case .queued = step, refusalTime != nil { refuse(at: now) }
        if case .placed(let room, let seat) = step {
            let isNew = story == nil
            story = story ?? SessionStory(room: room, seat: seat, now: now)
            story?.seat = seat
            if isNew { note(story?.beginning) }
        }
        answers?.record(step, now: now)
        connection.answerDeadline = answers?.deadline ?? .never
        if let wait = answers?.takeEndedWait(now: now) { note(story?.waited(wait)) }
    }
}

extension PlayerSession: SessionSocket {
    /// Rooms send their answers as finished JSON, which always begins with the type.
    private static let errorPrefix = Array(#"{"type":"error""#.utf8)

    func wake(at time: Instant) {
        connection?.wake(at: time)
    }

    func perform(_ effect: SessionEffect) {
        switch effect {
        case .send(let message):
            if message.starts(with: Self.errorPrefix) {
                connection?.loop.counters.count(.errorsSent)
            }
            connection?.send(text: message.span.bytes)
        case .countAnswer(let refusal):
            guard let now = connection?.loop.now else { return }
            monitor.answered(refusal, now: now)
            answers?.answered(refusal, now: now)
            guard refusalTime.take() != nil else { return }
            if refusal == nil { connection?.peer.refused?.admit() } else { refuse(at: now) }
        case .measure(let step): if let connection { measure(step, on: connection) }
        case .close(let code):
            story?.closeCode = code
            if let connection { answers?.closed(code, now: connection.loop.now) }
            connection?.close(WebSocketCloseCode(rawValue: code.rawValue), reason: code.reason)
        case .ping: connection?.requestPong()
        case .watchPresence: connection?.watchPresence()
        case .pauseReading: connection?.pauseReading()
        case .resumeReading: connection?.resumeReading()
        case .count(let counter):
            guard let connection else { return }
            connection.loop.counters.count(counter)
            guard counter == .refusedOverload else { return }
            connection.loop.refusals.log(
                .overload, from: connection.peer.address, now: connection.loop.now)
        case .toServer, .withdraw: break
        case .echo: preconditionFailure("this effect does not apply to a player's socket")
        }
    }
}
