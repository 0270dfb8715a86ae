internal import Game
internal import Link
internal import PlayerProtocol

extension RoomManager {
    /// Handles a session that attaches to a room which this server owns.
    mutating func handle(_ attach: Attach, of arrival: Arrival, in code: RoomCode) {
        do throws(ErrorCode) {
            guard try prepare(for: attach, of: arrival, in: code) else { return }
            try rooms.change(code, orThrow: .noSuchRoom, in: &turn) { room throws(ErrorCode) in
                try room.handle(attach, of: arrival)
            }
        } catch {
            turn.counters.refusedArrivals += 1
            return refuse(arrival, error, in: code)
        }
        switch attach {
        case .create, .join, .quick, .matched:
            // Only after a player got a seat, so that a refused request ends no room.
            if counters.heldSeats > settings.capacity { rooms.endLongestAbandoned(in: &turn) }
        case .resume, .watch, .rejoin: break
        }
        // The lobby learns of the room's free seats first. A refused player asks the lobby again.
        if attach.isFromLobby { turn.effects.append(.arrived(arrival.session)) }
    }

    /// Checks what only the server can check, and opens the room if the request is for a new one.
    ///
    /// - Returns: false if the session has had its answer.
    private mutating func prepare(for attach: Attach, of arrival: Arrival, in code: RoomCode)
        throws(ErrorCode) -> Bool
    {
        let options = rooms[code]?.room.state.options
        // The session has its seat already if the answer was lost with the previous owner.
        let hasSeat = rooms[code]?.room.state.players.seat(of: arrival.session) != nil
        let isExpected = hasSeat || rooms[code]?.room.state.expects(arrival.profile.user) == true
        switch attach {
        case .create(_, let wanted):
            try Level1.requireSupport(of: wanted, by: arrival)
            if hasSeat { break }
            guard options == nil else {
                turn.send(.codeTaken(arrival.session), to: arrival.gateway)
                return false
            }
            try requireCapacity(opensRoom: true)
            open(code, wanted)
        case .quick(_, let isNew):
            guard options?.houseRules.isStandard ?? true else { throw .roomFull }
            if !hasSeat { try requireCapacity(opensRoom: options == nil) }
            // The lobby may have chosen the code of a private room for a new one. Or the room was
            // open on another server, and opening it here would make a second one.
            guard options?.isPublic ?? isNew else { throw .roomFull }
            let preferences = arrival.profile.preferences
            if let options {
                guard hasSeat || preferences.accepts(target: options.target) else {
                    throw .roomFull
                }
                break
            }
            var quick = TableOptions()
            if preferences.isShort { quick.target = QuickPreferences.shortTarget }
            (quick.isPublic, quick.hasStandIn) = (true, arrival.level > 1)
            quick.botsAfterSeconds = RoomSettings.quickBotsAfterSeconds
            open(code, quick)
        case .matched(_, _, let players):
            let pool = arrival.profile.user?.pool ?? ""
            guard options == nil || rooms[code]?.room.state.site?.pool == pool else {
                throw .roomFull
            }
            if !hasSeat { try requireCapacity(opensRoom: options == nil) }
            guard options == nil else { break }
            var matched = TableOptions()
            matched.hasStandIn = arrival.level > 1
            matched.botsAfterSeconds = RoomSettings.matchedBotsAfterSeconds
            open(code, matched)
            rooms[code]?.room.state.site = SiteState(origin: .matchmaker(pool: pool))
            rooms[code]?.room.state.seatBots(except: players)
        case .join, .watch:
            guard let options else { throw errorForMissingRoom(code, .noSuchRoom) }
            try Level1.requireSupport(of: options, by: arrival)
            if case .join = attach, !isExpected { try requireCapacity() }
        case .resume:
            guard let options else { throw errorForMissingRoom(code, .badToken) }
            try Level1.requireSupport(of: options, by: arrival)
        case .rejoin(let rejoin):
            guard rooms[code]?.room.state.instance != rejoin.roomInstance else { break }
            let isGone = options != nil || canConfirmAbsence(code)
            if isGone { countVanished(code, roomInstance: rejoin.roomInstance) }
            turn.send(
                isGone ? .lost(arrival.session) : .moved(arrival.session), to: arrival.gateway)
            return false
        }
        return true
    }

    /// Refuses a session. The refusal depends on the room's state, so it is released only when the
    /// successor holds that state: an owner that missed its own removal refuses no session.
    private mutating func refuse(
        _ arrival: Arrival, _ error: ErrorCode, in code: RoomCode
    ) {
        guard let running = rooms[code] else {
            return turn.send(.refused(arrival.session, error), to: arrival.gateway)
        }
        running.room.state.audience.markChanged()
        running.room.state.audience.put(.refused(arrival.session, error), to: arrival.gateway)
        rooms.markChanged(running)
    }

    /// The error for a room that is not here: `error`, or `unavailable` if the room may come back
    /// with one of its lost holders.
    private func errorForMissingRoom(_ code: RoomCode, _ error: ErrorCode) -> ErrorCode {
        canConfirmAbsence(code) && !mayHaveLost(code) ? error : .unavailable
    }

    /// Whether this server would know of the room if there were one. A server that missed its own
    /// removal does not: it is not connected to the server that would run the room now. Several
    /// servers that are cut off together do not either: they see no majority.
    func canConfirmAbsence(_ code: RoomCode) -> Bool {
        seesMajority
            && map.holders(of: code).allSatisfy { $0 == instance || peers.isConnected($0) }
    }

    /// Whether the room may have been lost with its holders.
    func mayHaveLost(_ code: RoomCode) -> Bool {
        guard let instance, rooms.ended.epoch(of: code) == nil, !restorer.hasAllRooms(in: map)
        else { return false }
        return history.mayHaveLost(
            code, in: map, replicationState, at: instance, now: turn.now)
    }

    /// An overloaded server still fills its tables, whose players could not play otherwise.
    private func requireCapacity(opensRoom: Bool = false) throws(ErrorCode) {
        guard freeCapacity > 0, !opensRoom || !isOverloaded else { throw .overloaded }
    }

    mutating func open(_ code: RoomCode, _ options: TableOptions) {
        let identity = TableIdentity(room: code, options: options, secret: newSecret())
        let running = ReplicatedRoom(
            Room(identity, settings: settings, now: turn.now),
            RoomReplication(
                epoch: map.number, holders: map.holders(of: code), committed: 0,
                isConnected: { peers.isConnected($0) }))
        rooms.open(running, in: &turn)
    }
}
