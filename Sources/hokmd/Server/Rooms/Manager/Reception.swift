internal import Core
internal import Game
internal import Link
internal import PlayerProtocol
internal import RoomMessages

/// Lets sessions into the rooms of this server, opens new rooms, and answers for missing ones.
struct Reception {
    private let settings: RoomSettings
    private let store: StoreClient
    private let newSecret: @Sendable () -> Seed
    var overload = OverloadGate()
    /// The instance numbers of the rooms that `roomsVanished` has counted.
    private var vanished: Set<UInt64> = []

    /// More rooms than two servers hold.
    private static let vanishedMax = 16_384

    init(_ settings: RoomSettings, store: StoreClient, newSecret: @escaping @Sendable () -> Seed) {
        self.settings = settings
        self.store = store
        self.newSecret = newSecret
    }

    /// Handles a session that attaches to a room which this server owns.
    mutating func handle(
        _ attach: Attach, of arrival: Arrival, to code: RoomCode, _ rooms: inout RunningRooms,
        _ cluster: ClusterStatus, in turn: inout RoomsTurn
    ) {
        // The answer depends on the commit of the room's end, so the gateway must ask again.
        guard rooms[code]?.room.hasEnded != true else {
            return turn.send(.moved(arrival.session), to: arrival.gateway)
        }
        let hasUsers =
            arrival.profile.user != nil || rooms[code]?.room.state.site?.users.isEmpty == false
        guard turn.revocations != nil || !hasUsers else {
            return turn.send(.moved(arrival.session), to: arrival.gateway)
        }
        var arrival = arrival
        if let user = arrival.profile.user,
            turn.revocations?.mutes(user.id, issuedAt: user.issuedAt) == true
        {
            arrival.profile.user?.traits.isMuted = true
        }
        var refusal: ErrorCode?
        do throws(ErrorCode) {
            guard try prepare(for: attach, of: arrival, to: code, &rooms, cluster, in: &turn) else {
                return
            }
            rooms.change(code, in: &turn) { [revocations = turn.revocations] room, _ in
                if Outcomes.tell(arrival, attach, unless: revocations, in: &room.state) { return }
                do throws(ErrorCode) { try room.handle(attach, of: arrival) } catch {
                    refusal = error
                }
            }
        } catch { refusal = error }
        if let refusal {
            turn.counters[.refusedArrivals] += 1
            let frame = RoomFrame.refused(arrival.session, refusal)
            guard let running = rooms[code] else { return turn.send(frame, to: arrival.gateway) }
            // The refusal depends on the room's state, so it is released only when the successor holds
            // that state: an owner that missed its own removal refuses no session.
            running.room.state.audience.markChanged()
            running.room.state.audience.put(frame, to: arrival.gateway)
            return rooms.markChanged(running)
        }
        switch attach {
        case .create, .join, .quick, .matched:
            // Only after a player got a seat, so that a refused request ends no room.
            if turn.heldSeats > settings.capacity { rooms.endLongestAbandoned(in: &turn) }
        case .resume, .watch, .replace, .rejoin: break
        }
        // The lobby learns of the room's free seats first. A refused player asks the lobby again.
        if attach.isFromLobby { turn.effects.append(.arrived(arrival.session)) }
    }

    /// Checks what only the server can check, and opens the room if the request is for a new one.
    ///
    /// - Returns: false if the session has had its answer.
    private mutating func prepare(
        for attach: Attach, of arrival: Arrival, to code: RoomCode, _ rooms: inout RunningRooms,
        _ cluster: ClusterStatus, in turn: inout RoomsTurn
    ) throws(ErrorCode) -> Bool {
        let options = rooms[code]?.room.state.options
        if options == nil, attach.needsRoom, mayReturn(code, rooms.ended, cluster, now: turn.now) {
            throw .unavailable
        }
        // The session has its seat already if the answer was lost with the previous owner.
        let hasSeat = rooms[code]?.room.state.players.seat(of: arrival.session) != nil
        let isExpected = hasSeat || rooms[code]?.room.state.expects(arrival.profile.user) == true
        if let user = arrival.profile.user, turn.revocations?.refuses(user) == true {
            if case .rejoin = attach { throw .badToken }
            throw .removed
        }
        switch attach {
        case .quick where isExpected && rooms[code]?.room.state.site?.pool != nil:
            // The matchmaker sends a second device to the user's running match.
            break
        case .create(_, let wanted):
            if hasSeat { break }
            guard options == nil else {
                turn.send(.codeTaken(arrival.session), to: arrival.gateway)
                return false
            }
            try requireCapacity(for: arrival, in: turn, opensRoom: true)
            open(code, wanted, &rooms, cluster, in: &turn)
        case .quick(_, let isNew):
            guard options?.houseRules.isStandard ?? true else { throw .roomFull }
            if !hasSeat { try requireCapacity(for: arrival, in: turn, opensRoom: options == nil) }
            // The lobby may have chosen the code of a private room for a new one. Or the room was
            // open on another server, and opening it here would make a second one.
            guard options?.isPublic ?? isNew else { throw .roomFull }
            if let options {
                guard hasSeat || arrival.profile.preferences.accepts(target: options.target) else {
                    throw .roomFull
                }
                break
            }
            open(code, Self.quickOptions(for: arrival), &rooms, cluster, in: &turn)
        case .matched(_, _, let players):
            let pool = arrival.profile.user?.pool ?? ""
            guard options == nil || rooms[code]?.room.state.site?.pool == pool else {
                throw .roomFull
            }
            if !hasSeat { try requireCapacity(for: arrival, in: turn, opensRoom: options == nil) }
            guard options == nil else { break }
            open(code, Pools.options(for: arrival.profile.user), &rooms, cluster, in: &turn)
            guard let running = rooms[code] else { break }
            Pools.open(for: arrival.profile.user, players: players, in: &running.room.state)
        case .join, .watch:
            guard options != nil else {
                try reopen(code, for: arrival, &rooms, cluster, in: &turn)
                break
            }
            if let table = arrival.profile.table, table.link != rooms[code]?.room.state.link {
                throw .noSuchRoom
            }
            if case .join = attach, !isExpected { try requireCapacity(for: arrival, in: turn) }
        case .resume, .replace:
            guard options != nil else { throw .badToken }
        case .rejoin(let rejoin):
            guard rooms[code]?.room.state.instance != rejoin.roomInstance else { break }
            turnAway(rejoin.roomInstance, of: arrival, from: code, rooms, cluster, in: &turn)
            return false
        }
        return true
    }

    /// An overloaded server still fills its tables, whose players could not play otherwise.
    private func requireCapacity(
        for arrival: Arrival, in turn: borrowing RoomsTurn, opensRoom: Bool = false
    ) throws(ErrorCode) {
        guard turn.players < settings.capacity, !opensRoom || !overload.isClosed,
            !arrival.profile.mayOnlyReturn
        else { throw .overloaded }
    }

    /// Opens a room for a table's link, if the player asks for that. Friends would sit at two tables unless
    /// the caller has proved that no room with this code exists or can return.
    private func reopen(
        _ code: RoomCode, for arrival: Arrival, _ rooms: inout RunningRooms,
        _ cluster: ClusterStatus, in turn: inout RoomsTurn
    ) throws(ErrorCode) {
        guard let table = arrival.profile.table, var options = table.options else {
            throw .noSuchRoom
        }
        try requireCapacity(for: arrival, in: turn, opensRoom: true)
        options.isHosted = true
        options.isPublic = false
        open(code, options, &rooms, cluster, in: &turn)
        rooms[code]?.room.state.openedBy = table.link
    }

    /// The options of a table that quick play opens.
    private static func quickOptions(for arrival: Arrival) -> TableOptions {
        var quick = TableOptions()
        if arrival.profile.preferences.isShort { quick.target = QuickPreferences.shortTarget }
        quick.isPublic = true
        quick.hasStandIn = true
        quick.botsAfterSeconds = RoomSettings.quickBotsAfterSeconds
        return quick
    }

    /// Tells a session whose room does not run here whether that room is lost or may be elsewhere.
    private mutating func turnAway(
        _ instance: UInt64, of arrival: Arrival, from code: RoomCode, _ rooms: RunningRooms,
        _ cluster: ClusterStatus, in turn: inout RoomsTurn
    ) {
        let isGone = rooms[code] != nil || cluster.canConfirmAbsence(code) && !store.mayHave(code)
        if isGone, rooms.ended.epoch(of: code) == nil {
            countVanished(code, instance, cluster, in: &turn)
        }
        turn.send(
            isGone ? .lost(arrival.session) : .moved(arrival.session), to: arrival.gateway)
    }

    func open(
        _ code: RoomCode, _ options: TableOptions, _ rooms: inout RunningRooms,
        _ cluster: ClusterStatus, in turn: inout RoomsTurn
    ) {
        let identity = TableIdentity(room: code, options: options, secret: newSecret())
        let running = ReplicatedRoom(
            Room(identity, settings: settings, now: turn.now),
            RoomReplication(of: code, in: cluster, committed: 0))
        rooms.open(running, in: &turn)
    }

    /// Whether a room that is not here may run elsewhere, or come back with a lost holder.
    func mayReturn(
        _ code: RoomCode, _ ended: EndedRooms, _ cluster: ClusterStatus, now: Instant
    ) -> Bool {
        guard cluster.canConfirmAbsence(code), !store.mayHave(code) else { return true }
        return ended.epoch(of: code) == nil && !store.hasAllRooms
            && cluster.history.mayHaveLost(code, in: cluster, now: now)
    }

    /// Counts a room of which no copy is left, when its players try to return to it. No server
    /// knows its state, so it counts as a lost match.
    private mutating func countVanished(
        _ code: RoomCode, _ roomInstance: UInt64, _ cluster: ClusterStatus, in turn: inout RoomsTurn
    ) {
        guard !vanished.contains(roomInstance) else { return }
        // The players keep trying. If the previous owner is still there, it has counted the room.
        let previous = cluster.map.kept.reversed().lazy
            .compactMap { cluster.map.holders(of: code, in: $0)?.first }.first { $0 != cluster.own }
        if let previous, cluster.map.contains(previous) { return }
        if vanished.count == Self.vanishedMax { vanished.removeAll() }
        vanished.insert(roomInstance)
        turn.note(code, .ended(.lost))
        turn.counters[.roomsLost] += 1
        turn.counters[.matchesLost] += 1
    }
}

extension Attach {
    /// Whether the player gets a final refusal if the room does not exist.
    var needsRoom: Bool {
        switch self {
        case .join, .resume, .watch, .replace: true
        case .create, .quick, .matched, .rejoin: false
        }
    }

    /// Whether the request opens a room even while the store can't be read. A pool's match has a stake.
    var needsNoStore: Bool {
        switch self {
        case .create: true
        case .quick(_, let isNew): isNew
        case .matched, .join, .resume, .watch, .replace, .rejoin: false
        }
    }
}
