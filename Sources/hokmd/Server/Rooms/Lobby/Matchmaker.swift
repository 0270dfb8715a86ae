internal import Core
internal import Game
internal import Gossip
internal import Link
internal import PlayerProtocol
internal import RoomMessages

/// Forms whole tables from the users whose tokens state a pool, a party or a rating, as a state
/// machine without I/O. It runs beside `Lobby`, and `Pairing` decides who sits together.
///
/// A user waits at most once, and one who plays a pool's match is sent back to it. The queue is not
/// replicated: when the lobby moves, gateways ask again for each of their users, whose waiting times
/// begin anew.
struct Matchmaker {
    struct Seeker {
        let gateway: GatewayID
        let session: SessionID
        /// The region of the gateway; empty if it has none.
        let region: String
        let user: SignedUser
        var since: Instant
        /// Increases with each new user, and orders the queue.
        var ticket: UInt64
        /// Of the user's ID.
        let digest: UInt64
        let avoided: Set<UInt64>
        /// From when the user's entry can't pay for a table.
        var entryEnd = Instant.never

        func isKeptFrom(_ other: Seeker) -> Bool {
            avoided.contains(other.digest) || other.avoided.contains(digest)
        }
    }

    /// A user on his way to a table.
    private struct Assignment {
        let seeker: Seeker
        let server: NodeID?
        let until: Instant
        /// Set if that is the table of the user's running match.
        var running: RoomCode?
    }

    private var waiting: [SessionID: Seeker] = [:]
    /// The session of each waiting user, by the bytes of his ID, as rooms compare it.
    private var sessions: [[UInt8]: SessionID] = [:]
    private var assignments: [SessionID: Assignment] = [:]
    var matches = PoolMatches()
    private var pairing = Pairing()
    /// Nil while a server that has just started waits for the list. No table begins meanwhile.
    private var revocations: Revocations? = Revocations()
    private var lastTicket: UInt64 = 0
    private var placement = RoomPlacement()
    /// When `advance` must be called next.
    private(set) var nextDeadline: Instant?

    /// The time between two rounds, each of which sorts the whole queue.
    static let interval = Duration.milliseconds(250)
    /// How long a seat stays counted if the report of its user's arrival is lost.
    private static let arrivalTimeMax = Duration.seconds(5)

    /// The number of users who wait because all servers are full. Waiting for other players is no
    /// reason to launch a server.
    var queueLength: Int { waiting.isEmpty || placement.hasSeats ? 0 : waiting.count }

    mutating func install(_ view: View) {
        placement.install(view)
        matches.doubt { [placement] in placement.owner(of: PlacementKey(code: $0.number)) != $1 }
    }

    /// Updates the load of a server. It does not include the users who are on their way there.
    mutating func record(_ load: NodeReport.Load, of node: NodeID) {
        var load = load
        // The server counts as full unless it has seats for a whole table.
        load.players += max(0, min(Seat.all.count, load.capacity) - 1)
        load.players += assignments.values.count { $0.server == node }
        placement.update(load, of: node)
    }

    /// Handles a user who asks for a seat. His new session replaces one that waits, and takes its
    /// place if pool and party are the same. A user who was refused at his table gets his place back.
    ///
    /// - Parameter wasFull: whether the table's server refused him because it is full.
    mutating func seek(
        _ session: SessionID, of gateway: GatewayID, as user: SignedUser, id: Int64?,
        wasFull: Bool = false, region: String = "", now: Instant
    ) -> [LobbyEffect] {
        var effects: [LobbyEffect] = []
        let refused = assignments.removeValue(forKey: session)
        if wasFull, let server = refused?.server { placement.markFull(server) }
        if let running = refused?.running { matches.doubt { room, _ in room == running } }
        var former = remove(session) ?? refused?.seeker
        guard revocations?.refuses(user) != true else {
            return [LobbyEffect(gateway, .refused(session, .removed))]
        }
        if let other = sessions[Array(user.id.utf8)], let replaced = remove(other) {
            effects.append(LobbyEffect(replaced.gateway, .close(other, .takenOver)))
            former = replaced
        }
        guard former != nil || waiting.count < Lobby.waitingMax else {
            return [LobbyEffect(gateway, .refused(session, .overloaded))]
        }
        lastTicket += 1
        var seeker = Seeker(
            gateway: gateway, session: session, region: region, user: user, since: now,
            ticket: lastTicket, digest: Revocations.digest(of: user.id), avoided: Set(user.avoided))
        if let entry = user.entry { seeker.entryEnd = now + .seconds(entry.secondsLeft) }
        if let former, Pairing.Pool(of: former.user) == Pairing.Pool(of: user),
            former.user.party == user.party
        {
            seeker.since = former.since
            seeker.ticket = former.ticket
        }
        waiting[session] = seeker
        sessions[Array(user.id.utf8)] = session
        nextDeadline = nextDeadline ?? now + Self.interval
        // Users are not seated in order, so the position is not updated.
        let isLast = seeker.ticket == lastTicket
        let position = isLast ? waiting.count : waiting.values.count { $0.ticket <= seeker.ticket }
        return effects + [LobbyEffect(gateway, .queued(session, id: id, position: position))]
    }

    /// Takes the users whom their site has removed out of the queue.
    mutating func use(_ revocations: Revocations?) -> [LobbyEffect] {
        self.revocations = revocations
        let removed = queue.filter {
            revocations?.refuses($0.digest, issuedAt: $0.user.issuedAt) == true
        }
        for seeker in removed { remove(seeker.session) }
        return removed.map { LobbyEffect($0.gateway, .refused($0.session, .removed)) }
    }

    /// Handles an entry that is used or withdrawn. The next round refuses its user, unless that user's match runs.
    mutating func closeEntry(_ id: String) {
        for (session, seeker) in waiting where seeker.user.entry?.id == id {
            waiting[session]?.entryEnd = .longAgo
        }
    }

    /// Whether the session waits.
    func has(_ session: SessionID) -> Bool { waiting[session] != nil }

    /// Handles a user who has taken or given up his assigned seat.
    mutating func arrived(_ session: SessionID) { assignments[session] = nil }

    /// Handles a user who stops waiting. His session may wait on a newer link by now.
    mutating func abandon(_ session: SessionID, of gateway: GatewayID) {
        if waiting[session]?.gateway == gateway { remove(session) }
        if assignments[session]?.seeker.gateway == gateway { arrived(session) }
    }

    /// Handles the loss of a gateway, with all its waiting users.
    mutating func lost(_ gateway: GatewayID) {
        for (session, seeker) in waiting where seeker.gateway == gateway { remove(session) }
    }

    /// Handles the loss of the connection to a server.
    mutating func lost(_ server: NodeID) {
        placement.markFull(server)
        matches.doubt { $1 == server }
    }

    /// Empties the queue because another server has the lobby now. The users ask there.
    mutating func close() -> [LobbyEffect] {
        defer {
            waiting = [:]
            sessions = [:]
            assignments = [:]
            nextDeadline = nil
        }
        matches = PoolMatches()
        pairing = Pairing()
        return queue.map { LobbyEffect($0.gateway, .moved($0.session)) }
    }

    /// Sends the tables that can be formed now to servers with free seats, the oldest first.
    mutating func advance(to now: Instant, using generator: inout some RandomNumberGenerator)
        -> [LobbyEffect]
    {
        defer { nextDeadline = waiting.isEmpty && assignments.isEmpty ? nil : now + Self.interval }
        assignments = assignments.filter { $0.value.until > now }
        var effects = returnToMatches(now: now)
        for seeker in waiting.values.filter({ $0.entryEnd <= now }).sorted(by: {
            $0.ticket < $1.ticket
        }) {
            remove(seeker.session)
            effects.append(LobbyEffect(seeker.gateway, .refused(seeker.session, .badEntry)))
        }
        guard placement.hasSeats, revocations != nil else { return effects }
        // Their first devices are on the way to a table, which has not reported them yet.
        let assigned = Set(assignments.values.map(\.seeker.digest))
        let free = queue.filter { !assigned.contains($0.digest) }
        for table in pairing.tables(of: free, now: now, using: &generator) {
            let room = placement.newRoom(in: table.first.region, using: &generator) { !$1 }
            guard let room else {
                pairing.repeatDraw(of: table)
                continue
            }
            let server = placement.owner(of: PlacementKey(code: room.number))
            let seated = table.seated(using: &generator)
            let players = Seat.all.filter { seat in seated.contains { $0.seat == seat } }
            // `newRoom` has counted the first player.
            if let server { for _ in players.dropFirst() { placement.takeSeat(at: server) } }
            for (seeker, seat) in seated {
                remove(seeker.session)
                assignments[seeker.session] = Assignment(
                    seeker: seeker, server: server, until: now + Self.arrivalTimeMax)
                effects.append(
                    LobbyEffect(
                        seeker.gateway, .assigned(seeker.session, room, seat, players: players)))
            }
        }
        return effects
    }

    private mutating func returnToMatches(now: Instant) -> [LobbyEffect] {
        matches.expire(now: now)
        return waiting.values.compactMap { seeker in
            matches.room(of: seeker.digest).map { (seeker, $0) }
        }
        .sorted { $0.0.ticket < $1.0.ticket }
        .map { seeker, room in
            remove(seeker.session)
            assignments[seeker.session] = Assignment(
                seeker: seeker, server: nil, until: now + Self.arrivalTimeMax, running: room)
            return LobbyEffect(seeker.gateway, .matched(seeker.session, room, isNew: false))
        }
    }

    private var queue: [Seeker] { waiting.values.sorted { $0.ticket < $1.ticket } }

    @discardableResult
    private mutating func remove(_ session: SessionID) -> Seeker? {
        guard let seeker = waiting.removeValue(forKey: session) else { return nil }
        sessions[Array(seeker.user.id.utf8)] = nil
        return seeker
    }
}
