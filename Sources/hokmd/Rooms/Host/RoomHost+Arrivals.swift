internal import Game
internal import Link
internal import PlayerProtocol

extension RoomHost {
    /// Handles a session that attaches to a room which this server owns.
    mutating func handle(_ attach: Attach, of arrival: Room.Arrival, in code: RoomCode) {
        let now = turn.now
        do throws(ErrorCode) {
            switch try supportedForm(of: attach, by: arrival.profile, in: code) {
            case .create(let name, let options):
                if let running = rooms[code] {
                    // The session made the room already if the answer was lost with the previous
                    // owner.
                    guard running.room.hasSeat(arrival.session) else {
                        return turn.send(.codeTaken(arrival.session), to: arrival.gateway)
                    }
                } else {
                    try requireCapacity()
                    open(code, options)
                }
                try join(arrival, code, name, nil)
            case .quick(let name, let isNew):
                let running = rooms[code]
                if !(running?.room.hasSeat(arrival.session) ?? false) { try requireCapacity() }
                if let running {
                    // The lobby chose a code for a new room that a private room has already.
                    guard running.room.table.identity.options.isPublic else { throw .roomFull }
                } else {
                    // The room was open on another server. Opening it here would make a second one.
                    guard isNew else { throw .roomFull }
                    var options = Self.quickOptions
                    options.hasStandIn = arrival.profile.level > 1 && !hasLevelOneServers
                    open(code, options)
                }
                try join(arrival, code, name, nil)
                rooms.change(code, in: &turn) { room, _ in
                    room.scheduleBots(for: arrival.session, now: now)
                }
                // The lobby learns of the room's free seats first. A refused player asks the lobby
                // again.
                turn.effects.append(.arrived(arrival.session))
            case .join(let name, let seat):
                guard let running = rooms[code] else {
                    throw errorForMissingRoom(code, .noSuchRoom)
                }
                if !running.room.hasSeat(arrival.session) { try requireCapacity() }
                try join(arrival, code, name, seat)
            case .resume(let claim, let version):
                let tokens = tokens
                let missing = rooms[code] == nil ? errorForMissingRoom(code, .badToken) : .badToken
                try rooms.change(code, orThrow: missing, in: &turn) { room throws(ErrorCode) in
                    try room.resume(arrival, claim, version: version, sealing: tokens, now: now)
                }
            case .watch:
                let missing =
                    rooms[code] == nil ? errorForMissingRoom(code, .noSuchRoom) : .noSuchRoom
                try rooms.change(code, orThrow: missing, in: &turn) { room throws(ErrorCode) in
                    try room.watch(arrival, now: now)
                }
            case .rejoin(let rejoin):
                guard rooms[code]?.room.instance == rejoin.roomInstance else {
                    let isGone = rooms[code] != nil || canConfirmAbsence(code)
                    if isGone { countVanished(code, roomInstance: rejoin.roomInstance) }
                    return turn.send(
                        isGone ? .lost(arrival.session) : .moved(arrival.session),
                        to: arrival.gateway)
                }
                try rooms.change(code, orThrow: .noSuchRoom, in: &turn) { room throws(ErrorCode) in
                    try room.rejoin(arrival, rejoin, now: now)
                }
            }
        } catch {
            turn.counters.refusedArrivals += 1
            refuse(arrival, error, in: code)
        }
    }

    /// Refuses a session. The refusal depends on the room's state, so it is released only when the
    /// successor holds that state: an owner that missed its own removal refuses no session.
    private mutating func refuse(
        _ arrival: Room.Arrival, _ error: ErrorCode, in code: RoomCode
    ) {
        guard let running = rooms[code] else {
            return turn.send(.refused(arrival.session, error), to: arrival.gateway)
        }
        running.room.isDirty = true
        running.room.put(.refused(arrival.session, error), to: arrival.gateway)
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
    private func canConfirmAbsence(_ code: RoomCode) -> Bool {
        seesMajority
            && map.holders(of: code).allSatisfy { $0 == instance || peers.isConnected($0) }
    }

    /// Whether the room may have been lost with its holders.
    private func mayHaveLost(_ code: RoomCode) -> Bool {
        guard let instance, rooms.ended.epoch(of: code) == nil else { return false }
        return history.mayHaveLost(
            code, in: map, replicationState, at: instance, now: turn.now)
    }

    private static let quickOptions: TableOptions = {
        var options = TableOptions()
        options.isPublic = true
        options.botsAfterSeconds = RoomSettings.quickBotsAfterSeconds
        return options
    }()

    private func requireCapacity() throws(ErrorCode) {
        guard freeCapacity > 0 else { throw .overloaded }
    }

    private mutating func open(_ code: RoomCode, _ options: TableOptions) {
        let identity = TableIdentity(room: code, options: options, secret: newSecret())
        let running = ReplicatedRoom(
            Room(identity, settings: settings, now: turn.now),
            RoomReplication(
                epoch: map.number, holders: map.holders(of: code), committed: 0,
                isConnected: { peers.isConnected($0) }))
        rooms.open(running, in: &turn)
    }

    private mutating func join(
        _ arrival: Room.Arrival, _ code: RoomCode, _ name: String, _ seat: Seat?
    ) throws(ErrorCode) {
        let (tokens, now) = (tokens, turn.now)
        try rooms.change(code, orThrow: .noSuchRoom, in: &turn) { room throws(ErrorCode) in
            try room.join(arrival, name: name, seat: seat, sealing: tokens, now: now)
        }
        // Only after a player got a seat, so that a refused request ends no room.
        if counters.heldSeats > settings.capacity { rooms.endLongestAbandoned(in: &turn) }
    }
}
