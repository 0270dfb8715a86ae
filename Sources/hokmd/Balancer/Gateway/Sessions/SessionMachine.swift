public import Core
internal import Game
public import PlayerProtocol
public import RoomMessages

/// Keeps one player's session with a room, independent of the server that runs the room.
///
/// It answers messages that need no room and forwards all others in order. It stores each input
/// until the room acknowledges it, and sends it again when another server takes the room over. This
/// is how a player's socket survives the death of a server: when the link to the room's server is
/// lost or a new view names another owner, `rerouted` sends a rejoin request to the new owner, followed
/// by all inputs without an acknowledgement. The socket stays open meanwhile, for at most `hold`.
///
/// The type does no I/O. It appends effects to an array that the caller owns and clears.
public struct SessionMachine {
    let id: SessionID
    /// Opens and issues seat tokens with the cluster's current keys.
    var tokens: SeatTokens
    /// How long the socket is kept open while the room is unreachable.
    private let hold: Duration
    private(set) var state: SessionState
    private var identity: SessionIdentity
    private var rate: RateLimit
    private var reading = ReadGate()
    /// As of the latest request or change of the routes.
    private var isCutOff = false
    /// Whether the latest request for a place may have waited in the socket while the gateway stood still.
    private var isRequestOld = false

    /// How long a client without a seat may be silent before it is disconnected.
    private static let idleMax = Duration.seconds(10)
    /// How long a room may be unreachable before the player is told that the game is waiting.
    private static let waitingAfter = Duration.seconds(1)
    /// How long a request for a place waits for a server at a balancer that is cut off. The client then tries another.
    private static let holdWhileCutOff = Duration.seconds(1)

    public init(
        id: SessionID, tokens: SeatTokens, hold: Duration = .seconds(30),
        mayOnlyReturn: Bool = false, now: Instant
    ) {
        self.id = id
        self.tokens = tokens
        self.hold = hold
        rate = RateLimit()
        identity = SessionIdentity(session: id)
        identity.profile.mayOnlyReturn = mayOnlyReturn
        state = .fresh(until: now.advanced(by: Self.idleMax))
    }

    /// When `tick` must be called next.
    public var deadline: Instant {
        switch state {
        case .fresh(let until): until
        case .attaching(let attaching): deadline(attaching.attempt, attaching.reply)
        case .queued(let queued) where isWaitingForLobby(queued):
            deadline(queued.attempt, queued.reply)
        case .rejoining(let rejoining) where rejoining.membership.pause.byRoute:
            deadline(rejoining.attempt)
        case .rejoining(let rejoining):
            min(
                deadline(rejoining.attempt),
                rejoining.attempt.since.advanced(by: Self.waitingAfter))
        case .queued, .joined, .closed: .never
        }
    }

    private func deadline(_ attempt: ConnectAttempt, _ reply: SessionState.Reply = .given)
        -> Instant
    {
        min(attempt.retryAt, end(of: attempt, reply))
    }

    /// When the session gives up.
    private func end(of attempt: ConnectAttempt, _ reply: SessionState.Reply) -> Instant {
        let isHopeless = isCutOff && reply != .given && !attempt.isContested
        return attempt.since + (isHopeless ? min(hold, Self.holdWhileCutOff) : hold)
    }

    private func isWaitingForLobby(_ queued: LobbyRequest) -> Bool {
        queued.attempt.asked == nil || queued.attempt.isContested
    }

    /// Handles a text frame from the player.
    ///
    /// - Parameters:
    ///   - wallClock: milliseconds since 1970, for `pong`.
    ///   - generator: draws the codes of new rooms.
    ///   - screen: called before a message is carried out; returns an error to refuse it.
    ///     It gets the profile of a request for a place.
    ///   - allowsBadToken: counts a refused token; returns false to end the connection.
    package mutating func received(
        _ text: RawSpan, now: Instant, wallClock: Int64, router: inout Router,
        using generator: inout some RandomNumberGenerator, effects: inout [SessionEffect],
        authenticator: Authenticator = .off,
        screen: (PlayerMessage.Body, ClientProfile) -> ErrorCode? = { _, _ in nil },
        allowsBadToken: () -> Bool = { true }
    ) {
        if case .closed = state { return }
        let verdict = rate.count(at: now)
        guard verdict != .excessive else {
            effects.append(.count(.tooManyMessages))
            return close(.tooManyMessages, effects: &effects)
        }
        if case .fresh = state { state = .fresh(until: now.advanced(by: Self.idleMax)) }
        do throws(ClientMessageError) {
            let readsAuth = authenticator.mode != .off
            var message = try PlayerMessage(json: text, readsAuth: readsAuth)
            guard verdict == .allowed else {
                effects.append(.count(.rateLimited))
                return refuse(message.id, .rateLimited, effects: &effects)
            }
            do throws(RefusedToken) {
                if readsAuth {
                    try identity.identify(
                        &message, in: state, by: authenticator, wallClock: wallClock)
                }
            } catch {
                effects.append(
                    .send(
                        ServerMessage.error(
                            re: message.id, code: error.cause.code, text: error.message)))
                guard message.auth != nil, !allowsBadToken() else { return }
                effects.append(.count(.tooManyMessages))
                return close(.tooManyMessages, effects: &effects)
            }
            handle(
                &message, now: now, wallClock: wallClock, router: &router, using: &generator,
                effects: &effects, screen: screen)
        } catch {
            guard verdict == .refused else { return effects.append(.send(error.json())) }
            effects.append(.count(.rateLimited))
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
            effects.append(.count(.idle))
            close(.idle, effects: &effects)
        case .attaching(let attaching):
            guard now < end(of: attaching.attempt, attaching.reply) else {
                return giveUp(attaching, now: now, effects: &effects)
            }
            rerouted(router, now: now, effects: &effects)
        case .queued(let queued):
            guard isWaitingForLobby(queued) else { return }
            guard now < end(of: queued.attempt, queued.reply) else {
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

    private func refuse(_ id: Int64?, _ code: ErrorCode, effects: inout [SessionEffect]) {
        effects.append(.send(ServerMessage.error(re: id, code)))
    }

    /// Ends a request for a place in a room with an error. The client may send another.
    private mutating func refusePlace(
        _ id: Int64?, _ code: ErrorCode, now: Instant, effects: inout [SessionEffect]
    ) {
        state = .fresh(until: now.advanced(by: Self.idleMax))
        reading.resume(effects: &effects)
        effects.append(.countAnswer(refusal: code))
        refuse(id, code, effects: &effects)
    }

    private mutating func close(_ code: CloseCode, effects: inout [SessionEffect]) {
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

    // MARK: The player's messages

    private mutating func handle(
        _ message: inout PlayerMessage, now: Instant, wallClock: Int64, router: inout Router,
        using generator: inout some RandomNumberGenerator, effects: inout [SessionEffect],
        screen: (PlayerMessage.Body, ClientProfile) -> ErrorCode?
    ) {
        switch (message.body, state) {
        case (.ping, _), (.visit, _), (.input, _), (_, .fresh): break
        default: return refuse(message.id, .alreadyJoined, effects: &effects)
        }
        let refusal = identity.screen(&message, by: screen)
        if let refusal { return refuse(message.id, refusal, effects: &effects) }
        switch message.body {
        case .visit:
            if let id = message.id { effects.append(.send(ServerMessage.ok(re: id, version: 0))) }
        case .ping:
            effects.append(.send(ServerMessage.pong(re: message.id, time: wallClock)))
        case .input(.table(.back)) where state.isQueued || needsUser:
            if let id = message.id { effects.append(.send(ServerMessage.ok(re: id, version: 0))) }
            heard(isByUser: true, now: now, effects: &effects)
        case .input(let input):
            submit(input, id: message.id, effects: &effects)
        case .create, .join, .quick, .resume, .watch:
            message.profile.mayOnlyReturn = identity.profile.mayOnlyReturn
            identity.profile = message.profile
            isRequestOld = router.hasStoodStill
            if case .resume(let token, let version) = message.body,
                let ticket = MoveTicket.open(token, with: tokens, wallClock: wallClock)
            {
                return redeem(
                    ticket, id: message.id, version: version, now: now, router: router,
                    effects: &effects)
            }
            requestSeat(message, now: now, router: &router, using: &generator, effects: &effects)
        }
    }

    /// Handles a request for a seat, or for a place as a spectator.
    private mutating func requestSeat(
        _ message: PlayerMessage, now: Instant, router: inout Router,
        using generator: inout some RandomNumberGenerator, effects: inout [SessionEffect]
    ) {
        let room: RoomCode
        let attach: Attach
        let isRefusing = router.gate.isClosed(at: now)
        switch message.body {
        case .create where isRefusing, .quick where isRefusing, .watch where isRefusing,
            .join where isRefusing && message.profile.table?.options != nil:
            effects += [.measure(.placeAsked), .count(.refusedOverload)]
            return refusePlace(message.id, .overloaded, now: now, effects: &effects)
        case .create(let name, let options):
            room = router.placeNewRoom(using: &generator)
            attach = .create(name: name, options)
        case .join(let code, let name, let seat):
            room = code
            attach = .join(name: name, seat)
        case .watch(let code):
            room = code
            attach = .watch
        case .resume(let token, let version):
            guard let claim = tokens.open(token) else {
                // This node may have yet to receive the key of a valid token. The answer
                // `unavailable` keeps the client from discarding the token.
                return refusePlace(
                    message.id, tokens.mayOpenLater(token) ? .unavailable : .badToken, now: now,
                    effects: &effects)
            }
            router.gate.recordReturn(to: claim.room, now: now)
            room = claim.room
            attach = .resume(claim, version: version)
        case .quick(let name):
            effects.append(.measure(.placeAsked))
            return seek(
                name, .owed(id: message.id), now: now, router: router, effects: &effects)
        case .ping, .visit, .input:
            preconditionFailure("this message is no request for a seat")
        }
        // Not before the token is checked: any client can make up one that gets `unavailable`.
        effects.append(.measure(.placeAsked))
        self.attach(
            to: room, attach, .owed(id: message.id), now: now, router: router, effects: &effects)
    }

    /// Handles an input for the player's room. It is stored until the room acknowledges it.
    private mutating func submit(
        _ input: RoomInput, id: Int64?, effects: inout [SessionEffect]
    ) {
        switch state {
        case .joined(var joined):
            state = .closed  // Drops this reference, so that the change copies no array.
            joined.membership.submit(
                input, id: id, to: joined.node, reading: &reading, effects: &effects)
            state = .joined(joined)
        case .rejoining(var rejoining):
            state = .closed
            rejoining.membership.submit(
                input, id: id, to: rejoining.attempt.asked, reading: &reading,
                effects: &effects)
            state = .rejoining(rejoining)
        case .attaching(var attaching):
            state = .closed
            _ = attaching.pending.add(input, id: id)
            if attaching.pending.isFull { reading.pause(effects: &effects) }
            state = .attaching(attaching)
        case .queued where input == .leave:
            leaveQueue(id, effects: &effects)
        case .fresh, .queued: refuse(id, .notJoined, effects: &effects)
        case .closed: return
        }
    }

    /// Handles a sign of life of the client.
    ///
    /// - Parameter isByUser: false for a Pong, which a browser also sends for a page that is frozen.
    mutating func heard(isByUser: Bool = false, now: Instant, effects: inout [SessionEffect]) {
        guard isByUser || !needsUser else { return }
        switch state {
        case .attaching(var attaching):
            if let node = attaching.attempt.confirm(asking: question, now: now, effects: &effects) {
                effects.append(.toServer(node, attaching.frame(of: id, identity.profile, .given)))
            }
            state = .attaching(attaching)
        case .queued(var queued):
            if let node = queued.attempt.confirm(asking: question, now: now, effects: &effects) {
                effects.append(.toServer(node, queued.frame(of: id, .given)))
            }
            queued.confirmDraw(id, now: now, effects: &effects)
            state = .queued(queued)
        case .fresh, .joined, .rejoining, .closed: return
        }
    }

    /// Whether only `back` is a sign of life. A browser answers Pings for a page that has frozen in the queue.
    private var needsUser: Bool { identity.profile.answersDraw && state.comesFromQueue }

    /// Asks the client for a sign of life.
    private var question: SessionEffect { needsUser ? .send(ServerMessage.drawn) : .ping }

    /// Tells the room that the client does not answer, or answers again. Only the first is repeated, so only
    /// that one may be left out.
    mutating func report(isSilent: Bool, effects: inout [SessionEffect]) {
        switch state {
        case .joined(let joined) where isSilent && joined.membership.pending.inputs.isEmpty:
            submit(.table(.silent), id: nil, effects: &effects)
        case .joined where !isSilent, .rejoining where !isSilent:
            submit(.table(.heard), id: nil, effects: &effects)
        case .joined, .rejoining, .fresh, .attaching, .queued, .closed: break
        }
    }

    private mutating func leaveQueue(_ id: Int64?, effects: inout [SessionEffect]) {
        if let id { effects.append(.send(ServerMessage.ok(re: id, version: 0))) }
        close(.left, effects: &effects)
    }

    // MARK: The servers' frames

    /// Handles the message of an `output` frame. Before a server's answer, that server sends it again.
    mutating func show(
        _ message: [UInt8], version: UInt64?, from node: NodeID, effects: inout [SessionEffect]
    ) {
        guard case .joined(var joined) = state, joined.node == node else { return }
        state = .closed  // Drops this reference, so that the change copies no array.
        joined.membership.show(message, version: version, effects: &effects)
        state = .joined(joined)
    }

    /// Handles a frame from a room or the lobby.
    ///
    /// Only frames from the server that was asked last count. That server may have a later state
    /// than the others, and it sends everything again that the player needs.
    public mutating func received(
        _ frame: RoomFrame, from node: NodeID, now: Instant, router: inout Router,
        using generator: inout some RandomNumberGenerator, effects: inout [SessionEffect]
    ) {
        switch state {
        case .joined(var joined) where joined.node == node:
            state = .closed  // Drops this reference, so that the change copies no array.
            let isInRoom = joined.membership.forward(frame, reading: &reading, effects: &effects)
            state = .joined(joined)
            if !isInRoom { leaveRoom(frame, joined, now: now, router: router, effects: &effects) }
        case .attaching(let attaching) where attaching.attempt.asked == node:
            handleAnswer(
                frame, attaching, node, now: now, router: &router, using: &generator,
                effects: &effects)
        case .rejoining(let rejoining) where rejoining.attempt.asked == node:
            handleAnswer(frame, rejoining, node, now: now, router: router, effects: &effects)
        case .queued(let queued) where queued.attempt.asked == node:
            handleAnswer(frame, queued, node, now: now, router: router, effects: &effects)
        case .fresh, .attaching, .queued, .joined, .rejoining, .closed:
            return
        }
    }

    private mutating func leaveRoom(
        _ frame: RoomFrame, _ joined: SessionState.Joined, now: Instant, router: Router,
        effects: inout [SessionEffect]
    ) {
        if case .close(_, let code) = frame { return close(code, effects: &effects) }
        var attempt = ConnectAttempt(since: now)
        if case .lost = frame {
            attempt.lost(by: joined.node, now: now)
        } else {
            attempt.moved(by: joined.node, now: now)
        }
        rejoin(joined.membership, attempt, router, now: now, effects: &effects)
    }

    private mutating func handleAnswer(
        _ frame: RoomFrame, _ attaching: AttachRequest, _ node: NodeID, now: Instant,
        router: inout Router, using generator: inout some RandomNumberGenerator,
        effects: inout [SessionEffect]
    ) {
        var attaching = attaching
        switch frame {
        case .attached(_, let attached, let message):
            // The same server may still answer for an earlier room, whose seat was withdrawn.
            guard attached.room == attaching.room else { return }
            // The user may have gone by now. The room refunds a match that its payer has not seen.
            if case .matched = attaching.attach, identity.profile.user?.entry != nil,
                now.hasReached(attaching.origin?.signEnd) || attaching.pending.leave != nil
            {
                attaching.release(id, effects: &effects)
                return refused(.roomFull, attaching, now: now, router: router, effects: &effects)
            }
            effects.append(.countAnswer(refusal: nil))
            effects.append(.measure(.placed(attached.room, attached.seat)))
            effects.append(.watchPresence)
            if let message { effects.append(.send(message)) }
            let membership = RoomMembership(attached, session: id, pending: attaching.pending)
            membership.sendPendingInputs(to: node, reading: &reading, effects: &effects)
            state = .joined(SessionState.Joined(membership: membership, node: node))
        case .refused(_, let code):
            if code == .noSuchRoom, let link = identity.profile.table?.link,
                attaching.room == link.code
            {
                // The friends stay in the spare room after the stranger's room has ended.
                return startOver(attaching, in: link.spareCode, router, now: now, effects: &effects)
            }
            guard code == .overloaded, case .create = attaching.attach else {
                return refused(code, attaching, now: now, router: router, effects: &effects)
            }
            // Load reports can be a second old, so a server may be full although its report shows
            // free seats. Each other server is asked once.
            attaching.full.insert(node)
            guard let room = router.placeNewRoom(except: attaching.full, using: &generator) else {
                return refused(code, attaching, now: now, router: router, effects: &effects)
            }
            startOver(attaching, in: room, router, now: now, effects: &effects)
        case .codeTaken:
            guard case .create = attaching.attach else { return }
            let room = router.placeNewRoom(using: &generator)
            startOver(attaching, in: room, router, now: now, effects: &effects)
        case .moved, .lost:
            attaching.attempt.moved(by: node, now: now)
            state = .attaching(attaching)
        case .contested:
            // A client that is still there connects again, and its own message gets the seat.
            guard !isRequestOld, attaching.origin?.isRepeated != true else {
                return close(.tryLater, effects: &effects)
            }
            attaching.attempt.contested(by: node, asking: question, now: now, effects: &effects)
            state = .attaching(attaching)
        case .close(_, let code): close(code, effects: &effects)
        case .paused, .output, .acknowledged, .queued, .matched, .assigned, .echoed, .drawn,
            .entryUsed, .missing:
            return
        }
    }

    private mutating func refused(
        _ code: ErrorCode, _ attaching: AttachRequest, now: Instant, router: Router,
        effects: inout [SessionEffect]
    ) {
        guard code != .badEntry else {
            effects.append(.send(ServerMessage.badEntry))
            return close(.left, effects: &effects)
        }
        // A user whom the site has removed fits no other table.
        let isFinal = identity.profile.user != nil && code == .removed
        guard let name = attaching.nameInLobby, !isFinal else {
            if attaching.attach.isFromLobby { effects.append(.withdraw(attaching.room)) }
            refusePlace(attaching.reply.id, code, now: now, effects: &effects)
            for held in attaching.pending.inputs { refuse(held.id, .notJoined, effects: &effects) }
            return
        }
        // A server that was asked earlier may have given the player a seat in this room. Release
        // it.
        if attaching.attempt.mayHaveBeenApplied { effects.append(.withdraw(attaching.room)) }
        // Another player took the seat in the meantime. Ask the lobby for another one.
        reading.resume(effects: &effects)
        seek(
            name, attaching.reply, position: attaching.origin?.position,
            wasFull: code == .overloaded,
            now: now, router: router, effects: &effects)
        for held in attaching.pending.inputs {
            guard case .queued = state else { return }
            if held.input == .leave {
                leaveQueue(held.id, effects: &effects)
            } else {
                refuse(held.id, .notJoined, effects: &effects)
            }
        }
    }

    private mutating func handleAnswer(
        _ frame: RoomFrame, _ rejoining: SessionState.Rejoining, _ node: NodeID, now: Instant,
        router: Router, effects: inout [SessionEffect]
    ) {
        var rejoining = rejoining
        switch frame {
        case .attached:
            if let notice = rejoining.membership.pause.attached() {
                effects += [.send(notice), .measure(.paused(false))]
            }
            state = .joined(
                SessionState.Joined(membership: rejoining.membership, node: node))
            return
        case .refused(_, .badToken), .lost, .refused(_, .noSuchRoom):
            // The room had already handled the player's leave, and only its answer was lost. The
            // room may have ended since, if this was its last player.
            if let leave = rejoining.membership.pending.leave {
                return confirmLeave(leave, rejoining.membership, effects: &effects)
            }
            if case .refused(_, .badToken) = frame {
                // The room may have no record of a spectator, who can simply watch again.
                let isSpectator = rejoining.membership.hasOnlyWatched
                return close(isSpectator ? .restart : .takenOver, effects: &effects)
            }
            rejoining.attempt.lost(by: node, now: now)
        case .close(_, let code): return close(code, effects: &effects)
        case .moved, .refused: rejoining.attempt.moved(by: node, now: now)
        case .paused, .output, .acknowledged, .codeTaken, .queued, .matched, .assigned, .echoed,
            .contested, .drawn, .entryUsed, .missing:
            // The server sent these before it received the rejoin. It repeats them after its
            // answer.
            return
        }
        state = .rejoining(rejoining)
    }

    private mutating func confirmLeave(
        _ leave: PendingInputs.Input, _ membership: RoomMembership,
        effects: inout [SessionEffect]
    ) {
        if let id = leave.id {
            effects.append(.send(ServerMessage.ok(re: id, version: membership.version)))
        }
        close(.left, effects: &effects)
    }

    private mutating func handleAnswer(
        _ frame: RoomFrame, _ queued: LobbyRequest, _ node: NodeID, now: Instant,
        router: Router, effects: inout [SessionEffect]
    ) {
        var queued = queued
        switch frame {
        case .queued(_, _, let position):
            guard queued.reply != .given || queued.position != position else { return }
            effects.append(
                .send(ServerMessage.queued(re: queued.reply.id, position: position)))
            effects.append(.measure(.queued))
            queued.reply = .given
            queued.replaces = nil
            queued.position = position
        case .missing(_, let count):
            guard let position = queued.position else { return }
            return effects.append(.send(ServerMessage.queued(position: position, missing: count)))
        case .refused(_, .removed) where queued.reply == .given:
            effects.append(.send(Revocations.notice))
            return close(.left, effects: &effects)
        case .refused(_, .badEntry) where queued.reply == .given:
            effects.append(.send(ServerMessage.badEntry))
            return close(.left, effects: &effects)
        case .entryUsed(_, let room, let match):
            effects.append(.send(ServerMessage.usedEntry(room: room, match: match)))
            return close(.left, effects: &effects)
        case .refused(_, .unavailable) where queued.reply == .given,
            .contested where isRequestOld || queued.isRepeated:
            return close(.tryLater, effects: &effects)
        case .contested:
            queued.attempt.contested(by: node, asking: question, now: now, effects: &effects)
        case .drawn:
            queued.drawnAt = now
            effects.append(question)
        case .refused(_, let code):
            return refusePlace(queued.reply.id, code, now: now, effects: &effects)
        case .matched(_, let room, let isNew):
            return attach(
                to: room, .quick(name: queued.name, isNew: isNew), queued.reply,
                origin: queued.origin, now: now, router: router, effects: &effects)
        case .assigned(_, let room, let seat, let players):
            return attach(
                to: room, .matched(name: queued.name, seat, players: players), queued.reply,
                origin: queued.origin, now: now, router: router, effects: &effects)
        case .moved, .lost:
            queued.attempt = ConnectAttempt(since: now)
            queued.attempt.moved(by: node, now: now)
        case .close(_, let code): return close(code, effects: &effects)
        case .attached, .paused, .output, .codeTaken, .acknowledged, .echoed: return
        }
        state = .queued(queued)
    }

    // MARK: Finding the room, and finding it again

    /// Asks the owner of a room to create it or to let the player in.
    private mutating func attach(
        to room: RoomCode, _ attach: Attach, _ reply: SessionState.Reply,
        origin: LobbyRequest.Origin? = nil, now: Instant, router: Router,
        effects: inout [SessionEffect]
    ) {
        state = .attaching(
            AttachRequest(
                room: room, attach: attach, reply: reply, attempt: ConnectAttempt(since: now),
                firstOwner: router.owner(of: room), origin: origin))
        rerouted(router, now: now, effects: &effects)
    }

    /// Asks the lobby for a seat.
    ///
    /// - Parameters:
    ///   - position: the last queue position that the player received, if the lobby had already
    ///     assigned a room and the player got no seat there.
    ///   - wasFull: whether that happened because the server had no free seat.
    private mutating func seek(
        _ name: String, _ reply: SessionState.Reply, position: Int? = nil, wasFull: Bool = false,
        replacing former: SessionID? = nil, now: Instant, router: Router,
        effects: inout [SessionEffect]
    ) {
        state = .queued(
            LobbyRequest(
                name: name,
                user: identity.profile.user?.hasPreferences == true ? identity.profile.user : nil,
                preferences: identity.profile.preferences, reply: reply, position: position,
                wasFull: wasFull, replaces: former,
                attempt: ConnectAttempt(since: now)))
        rerouted(router, now: now, effects: &effects)
    }

    /// Whether the session is in a room that it still reaches. Only a new view changes the owner.
    /// `mutating`, so that Swift reads the session in place.
    mutating func isSettled(_ router: Router, isNewView: Bool) -> Bool {
        guard case .joined(let joined) = state else { return false }
        return isNewView
            ? router.route(to: joined.membership.room) == .open(joined.node)
            : router.isReachable(joined.node)
    }

    /// Sends the pending request again if needed. Called when the links or the view change, and
    /// when the time for a retry has come.
    public mutating func rerouted(
        _ router: Router, isNewView: Bool = false, now: Instant, effects: inout [SessionEffect]
    ) {
        isCutOff = router.isCutOff
        switch state {
        case .attaching(let attaching):
            requestPlace(attaching, router, isNewView: isNewView, now: now, effects: &effects)
        case .queued(var queued):
            queued.reroute(id, router, isNewView: isNewView, now: now, effects: &effects)
            state = .queued(queued)
        case .joined(let joined):
            guard router.route(to: joined.membership.room) != .open(joined.node) else { return }
            rejoin(
                joined.membership, ConnectAttempt(since: now), router, now: now, effects: &effects)
        case .rejoining(let rejoining):
            requestRejoin(rejoining, router, isNewView: isNewView, now: now, effects: &effects)
        case .fresh, .closed: return
        }
    }

    /// Sends the request for a place to the room's owner, if it is reachable and was not asked yet.
    ///
    /// A server opens a new room without a look at the store. So a request that may have opened a room
    /// is never repeated under that code: the first room may still run, or return from a disk.
    private mutating func requestPlace(
        _ attaching: AttachRequest, _ router: Router, isNewView: Bool, now: Instant,
        effects: inout [SessionEffect]
    ) {
        var attaching = attaching
        let route = router.route(to: attaching.room)
        let node = attaching.attempt.follow(route, isNewView: isNewView, now: now)
        let isRepeated = node != nil && attaching.attempt.mayHaveBeenApplied
        // Another player of the same table may have opened it on the earlier owner.
        let hasNewOwner = router.owner(of: attaching.room) != attaching.firstOwner
        let hasOldSign = node != nil && now.hasReached(attaching.origin?.signEnd)
        switch attaching.attach {
        case .create where isRepeated:
            // No player has seen the former code.
            effects.append(.withdraw(attaching.room))
            var codes = Randomness(seed: id.rawValue ^ UInt64(attaching.room.number))
            var placing = router
            let room = placing.placeNewRoom(using: &codes)
            return startOver(attaching, in: room, router, now: now, effects: &effects)
        case .quick(let name, isNew: true) where isRepeated || hasNewOwner:
            attaching.attach = .quick(name: name, isNew: false)
        case .matched where hasNewOwner || hasOldSign:
            return refused(.roomFull, attaching, now: now, router: router, effects: &effects)
        case .create, .quick, .matched, .join, .watch, .resume, .replace, .rejoin: break
        }
        if node != nil, attaching.attach.isFromLobby,
            let former = attaching.attempt.mayHaveBeenAppliedBy, !router.handsRoomsOver(former)
        {
            // That server may still run the room, so the lobby assigns another one.
            return refused(.roomFull, attaching, now: now, router: router, effects: &effects)
        }
        state = .attaching(attaching)
        guard let node else { return }
        let frame = attaching.frame(of: id, identity.profile, router.firstConfirmation(for: node))
        effects.append(.toServer(node, frame))
    }

    /// Repeats the request for a place under another code.
    private mutating func startOver(
        _ attaching: AttachRequest, in room: RoomCode, _ router: Router, now: Instant,
        effects: inout [SessionEffect]
    ) {
        var attaching = attaching
        attaching.startOver(in: room)
        requestPlace(attaching, router, isNewView: false, now: now, effects: &effects)
    }

    /// Starts to rejoin a room whose server this session has lost.
    private mutating func rejoin(
        _ membership: RoomMembership, _ attempt: ConnectAttempt, _ router: Router,
        now: Instant, effects: inout [SessionEffect]
    ) {
        guard !membership.hasLeft else {
            state = .closed
            return effects.append(.close(.left))
        }
        requestRejoin(
            SessionState.Rejoining(membership: membership, attempt: attempt), router, now: now,
            effects: &effects)
    }

    /// Sends the rejoin request and the pending inputs to the room's owner, if it is reachable and
    /// was not asked yet.
    private mutating func requestRejoin(
        _ rejoining: SessionState.Rejoining, _ router: Router, isNewView: Bool = false,
        now: Instant, effects: inout [SessionEffect]
    ) {
        var rejoining = rejoining
        let route = router.route(to: rejoining.membership.room)
        let node = rejoining.attempt.follow(route, isNewView: isNewView, now: now)
        if let node {
            var profile = identity.profile
            profile.table = nil
            // The room has the rest.
            profile.user = profile.user?.untagged
            rejoining.membership.sendRejoin(
                as: profile, to: node, reading: &reading, effects: &effects)
        }
        state = .rejoining(rejoining)
    }

    // MARK: Timeouts

    /// Tells the player that the game is waiting, once the room has been unreachable for a while.
    private mutating func sendWaitingNotice(
        _ rejoining: SessionState.Rejoining, now: Instant, effects: inout [SessionEffect]
    ) {
        guard rejoining.attempt.since.advanced(by: Self.waitingAfter) <= now else { return }
        var rejoining = rejoining
        if let notice = rejoining.membership.pause.routeLost() {
            effects += [.send(notice), .measure(.paused(true))]
        }
        state = .rejoining(rejoining)
    }

    /// Ends the wait for a room that did not answer within `hold`.
    private mutating func giveUp(
        _ attaching: AttachRequest, now: Instant, effects: inout [SessionEffect]
    ) {
        guard attaching.reply != .given else { return closeAfterHold(effects: &effects) }
        attaching.release(id, effects: &effects)
        refusePlace(attaching.reply.id, .unavailable, now: now, effects: &effects)
        for held in attaching.pending.inputs { refuse(held.id, .notJoined, effects: &effects) }
    }

    /// Ends the wait for the lobby after it did not answer within `hold`.
    private mutating func giveUp(
        _ queued: LobbyRequest, now: Instant, effects: inout [SessionEffect]
    ) {
        guard queued.reply != .given else { return closeAfterHold(effects: &effects) }
        if let node = queued.attempt.asked { effects.append(.toServer(node, .abandon(id))) }
        refusePlace(queued.reply.id, .unavailable, now: now, effects: &effects)
    }

    /// Closes the socket of a player whose room was unreachable for longer than `hold`.
    private mutating func giveUp(
        _ rejoining: SessionState.Rejoining, effects: inout [SessionEffect]
    ) {
        if rejoining.attempt.wasLost {
            effects += [.send(Self.lossNotice), .count(.lossNotices)]
        }
        closeAfterHold(effects: &effects)
    }

    private static let lossNotice = ServerMessage.notice(
        "both servers that held this room failed at once: it is lost, unless one of them comes back",
        code: "room_lost")

    /// Closes the socket. The seat's token stays valid, so that the client can resume later.
    private mutating func closeAfterHold(effects: inout [SessionEffect]) {
        effects.append(.count(.heldTooLong))
        close(.tryLater, effects: &effects)
    }

    // MARK: Moving to another balancer

    /// Asks the client to continue on a new connection, unless it has no place yet.
    public func askToMove(wallClock: Int64, effects: inout [SessionEffect]) {
        let place: MoveTicket.Place
        switch state {
        case .joined(let joined): place = .room(joined.membership.room)
        case .rejoining(let rejoining): place = .room(rejoining.membership.room)
        case .queued(let queued) where queued.reply == .given: place = .queue(name: queued.name)
        case .fresh, .attaching, .queued, .closed: return
        }
        let ticket = MoveTicket(identity: identity, place: place, issuedAt: wallClock)
        effects.append(.send(ServerMessage.move(token: ticket.token(sealedBy: tokens))))
    }

    /// Asks for the place that the client's former session has as a spectator, or in the lobby's queue.
    private mutating func redeem(
        _ ticket: MoveTicket, id: Int64?, version: UInt64, now: Instant, router: Router,
        effects: inout [SessionEffect]
    ) {
        guard !identity.profile.mayOnlyReturn else {
            return refusePlace(id, .overloaded, now: now, effects: &effects)
        }
        let answersDraw = identity.profile.answersDraw
        identity.profile = ticket.identity.profile
        identity.profile.answersDraw = answersDraw
        identity.signedName = ticket.identity.signedName
        effects.append(.measure(.placeAsked))
        let former = ticket.identity.session
        switch ticket.place {
        case .room(let room):
            attach(
                to: room, .replace(former, version: version), .owed(id: id), now: now,
                router: router, effects: &effects)
        case .queue(let name):
            seek(
                name, .owed(id: id), replacing: former, now: now, router: router, effects: &effects)
        }
    }
}
