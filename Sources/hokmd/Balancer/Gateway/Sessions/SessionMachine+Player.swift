internal import Core
internal import Game
internal import Gossip
internal import PlayerProtocol
internal import Requests
internal import RoomMessages

// Handles the messages of players.
extension SessionMachine {
    mutating func handle(
        _ message: inout PlayerMessage, now: Instant, wallClock: Int64, router: inout Router,
        using generator: inout some RandomNumberGenerator, effects: inout [SessionEffect],
        screen: (PlayerMessage.Body, SignedUser?) -> ErrorCode?
    ) {
        switch (message.body, state) {
        case (.ping, _), (.visit, _), (.input, _), (_, .fresh): break
        default: return refuse(message.id, .alreadyJoined, effects: &effects)
        }
        if case .watch = message.body, let name = message.profile.spectatorName,
            screen(.input(.table(.sit(nil, name: name, picture: 0))), nil) != nil
        {
            // A name under which the spectator could not sit is not shown. Watching needs none.
            message.profile.spectatorName = signedName == nil ? nil : neutralName
        }
        var refusal = screen(message.body, message.profile.user)
        if refusal == .nameRefused, signedName != nil {
            // The user could not send another name.
            message.body.name = neutralName
            refusal = screen(message.body, message.profile.user)
        }
        if let refusal { return refuse(message.id, refusal, effects: &effects) }
        switch message.body {
        case .visit:
            if let id = message.id { effects.append(.send(ServerMessage.ok(re: id, version: 0))) }
        case .ping:
            effects.append(.send(ServerMessage.pong(re: message.id, time: wallClock)))
        case .input(let input):
            submit(input, id: message.id, effects: &effects)
        case .create, .join, .quick, .resume, .watch:
            profile = message.profile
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
        case .create where isRefusing, .quick where isRefusing, .watch where isRefusing:
            effects += [.measure(.placeAsked), .countOverload]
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
            let settings = profile.user?.poolSettings ?? PoolSettings()
            guard settings.options.houseRules.isStandard || profile.level > 1 else {
                return refuse(message.id, .needsLevel2, effects: &effects)
            }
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

    /// Tells the room that the client does not answer, so that a bot can stand in.
    mutating func clientIsSilent(effects: inout [SessionEffect]) {
        guard case .joined(let joined) = state, joined.membership.pending.inputs.isEmpty else {
            return
        }
        submit(.table(.silent), id: nil, effects: &effects)
    }

    mutating func leaveQueue(_ id: Int64?, effects: inout [SessionEffect]) {
        if let id { effects.append(.send(ServerMessage.ok(re: id, version: 0))) }
        close(.left, effects: &effects)
    }
}
