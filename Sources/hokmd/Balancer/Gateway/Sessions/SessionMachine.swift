public import Core
internal import Game
internal import Gossip
public import PlayerProtocol
public import RoomMessages

/// Keeps one player's session with a room, independent of the server that runs the room.
///
/// It answers messages that need no room and forwards all others in order. It stores each input
/// until the room acknowledges it, and sends it again when another server takes the room over. This
/// is how a player's socket survives the death of a server; `SessionMachine+Failover.swift` has the
/// steps.
///
/// The type does no I/O. It appends effects to an array that the caller owns and clears.
public struct SessionMachine {
    let id: SessionID
    /// Opens and issues seat tokens with the cluster's current keys.
    var tokens: SeatTokens
    /// How long the socket is kept open while the room is unreachable.
    let hold: Duration
    var state: SessionState
    /// What the client sent about itself with its latest request for a place.
    var profile = ClientProfile()
    /// The name in the token of `profile.user`, if it has one.
    var signedName: String?
    private var rate: RateLimit
    var reading = ReadGate()

    /// How long a client without a seat may be silent before it is disconnected.
    static let idleMax = Duration.seconds(10)
    /// How long a room may be unreachable before the player is told that the game is waiting.
    static let waitingAfter = Duration.seconds(1)

    public init(
        id: SessionID, tokens: SeatTokens, hold: Duration = .seconds(30), now: Instant
    ) {
        self.id = id
        self.tokens = tokens
        self.hold = hold
        rate = RateLimit()
        state = .fresh(until: now.advanced(by: Self.idleMax))
    }

    /// When `tick` must be called next.
    public var deadline: Instant {
        switch state {
        case .fresh(let until): until
        case .attaching(let attaching): deadline(attaching.attempt)
        case .queued(let queued) where queued.attempt.asked == nil: deadline(queued.attempt)
        case .rejoining(let rejoining) where rejoining.membership.pause.byRoute:
            deadline(rejoining.attempt)
        case .rejoining(let rejoining):
            min(
                deadline(rejoining.attempt),
                rejoining.attempt.since.advanced(by: Self.waitingAfter))
        case .queued, .joined, .closed: .never
        }
    }

    private func deadline(_ attempt: ConnectAttempt) -> Instant {
        min(attempt.retryAt, attempt.since.advanced(by: hold))
    }

    /// Handles a text frame from the player.
    ///
    /// - Parameters:
    ///   - wallClock: milliseconds since 1970, for `pong`.
    ///   - generator: draws the codes of new rooms.
    ///   - screen: called before a message is carried out; returns an error to refuse it.
    ///     It gets the user of a request for a place.
    ///   - allowsBadToken: counts a refused token; returns false to end the connection.
    package mutating func received(
        _ text: RawSpan, now: Instant, wallClock: Int64, router: inout Router,
        using generator: inout some RandomNumberGenerator, effects: inout [SessionEffect],
        authenticator: Authenticator = .off,
        screen: (PlayerMessage.Body, SignedUser?) -> ErrorCode? = { _, _ in nil },
        allowsBadToken: () -> Bool = { true }
    ) {
        if case .closed = state { return }
        let verdict = rate.count(at: now)
        guard verdict != .excessive else {
            effects.append(.countTooManyMessages)
            return close(.tooManyMessages, effects: &effects)
        }
        if case .fresh = state { state = .fresh(until: now.advanced(by: Self.idleMax)) }
        do throws(ClientMessageError) {
            let readsAuth = authenticator.mode != .off
            var message = try PlayerMessage(json: text, readsAuth: readsAuth)
            guard verdict == .allowed else {
                effects.append(.countRateLimited)
                return refuse(message.id, .rateLimited, effects: &effects)
            }
            do throws(AuthRefusal) {
                if readsAuth { try identify(&message, by: authenticator, wallClock: wallClock) }
            } catch {
                effects.append(
                    .send(
                        ServerMessage.error(re: message.id, code: error.code, text: error.message)))
                guard message.auth != nil, !allowsBadToken() else { return }
                effects.append(.countTooManyMessages)
                return close(.tooManyMessages, effects: &effects)
            }
            handle(
                &message, now: now, wallClock: wallClock, router: &router, using: &generator,
                effects: &effects, screen: screen)
        } catch {
            guard verdict == .refused else { return effects.append(.send(error.json())) }
            effects.append(.countRateLimited)
            refuse(error.id, .rateLimited, effects: &effects)
        }
    }

    /// Handles deadlines that have passed. An early call has no effect.
    public mutating func tick(
        now: Instant, router: Router, effects: inout [SessionEffect]
    ) {
        switch state {
        case .fresh(let until):
            guard until <= now else { return }
            effects.append(.countIdle)
            close(.idle, effects: &effects)
        case .attaching(let attaching):
            guard now < attaching.attempt.since.advanced(by: hold) else {
                return giveUp(attaching, now: now, effects: &effects)
            }
            rerouted(router, now: now, effects: &effects)
        case .queued(let queued):
            guard queued.attempt.asked == nil else { return }
            guard now < queued.attempt.since.advanced(by: hold) else {
                return giveUp(queued, now: now, effects: &effects)
            }
            rerouted(router, now: now, effects: &effects)
        case .rejoining(let rejoining):
            guard now < rejoining.attempt.since.advanced(by: hold) else {
                return giveUp(rejoining, effects: &effects)
            }
            sendWaitingNotice(rejoining, now: now, effects: &effects)
            rerouted(router, now: now, effects: &effects)
        case .joined, .closed: return
        }
    }

    /// Handles the end of the player's socket.
    public mutating func ended(effects: inout [SessionEffect]) {
        withdraw(effects: &effects)
        state = .closed
    }

    func refuse(_ id: Int64?, _ code: ErrorCode, effects: inout [SessionEffect]) {
        effects.append(.send(ServerMessage.error(re: id, code)))
    }

    /// Ends a request for a place in a room with an error. The client may send another.
    mutating func refusePlace(
        _ id: Int64?, _ code: ErrorCode, now: Instant, effects: inout [SessionEffect]
    ) {
        state = .fresh(until: now.advanced(by: Self.idleMax))
        reading.resume(effects: &effects)
        effects.append(.countAnswer(refusal: code))
        refuse(id, code, effects: &effects)
    }

    mutating func close(_ code: CloseCode, effects: inout [SessionEffect]) {
        withdraw(effects: &effects)
        state = .closed
        effects.append(.close(code))
    }

    /// Tells the room or the lobby that this session has ended, if one of them has it.
    private func withdraw(effects: inout [SessionEffect]) {
        switch state {
        case .joined(let joined):
            effects.append(.toServer(joined.node, .detach(id, joined.membership.room)))
        case .attaching(let attaching): attaching.release(id, effects: &effects)
        case .rejoining(let rejoining):
            guard let node = rejoining.attempt.asked else { return }
            effects.append(.toServer(node, .detach(id, rejoining.membership.room)))
        case .queued(let queued):
            guard let node = queued.attempt.asked else { return }
            effects.append(.toServer(node, .abandon(id)))
        case .fresh, .closed: return
        }
    }
}

/// Pauses and resumes the reading of a client's socket, with one effect for each change.
struct ReadGate {
    private var isPaused = false

    mutating func pause(effects: inout [SessionEffect]) {
        guard !isPaused else { return }
        isPaused = true
        effects.append(.pauseReading)
    }

    mutating func resume(effects: inout [SessionEffect]) {
        guard isPaused else { return }
        isPaused = false
        effects.append(.resumeReading)
    }
}
