internal import Core
internal import Game
internal import Gossip
internal import Link
internal import PlayerProtocol
internal import RoomMessages

/// Forms whole tables from the users whose tokens state a pool, a party or a rating, as a state
/// machine without I/O. It runs beside `Lobby`, and `Pairing` decides who sits together. `DrawnTables` holds a
/// table back until its users have shown that they are there.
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
        /// When the store is next asked whether the site has withdrawn the entry.
        var entryCheckAt = Instant.never
        /// The match that has used the entry.
        var paidMatch: String?
        /// False if the gateway lacks `Capabilities.siteExtensions`.
        var givesSigns = false
        /// The number of missing users that the session has received last.
        var missing: Int?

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
    private var drawn = DrawnTables()
    /// The users who were sent to a table lately, by their entries. An entry that can pay again shows that its table
    /// has failed, and gets its place back. Without an entry, a user could leave one table after another for free.
    private var seated: [String: (seeker: Seeker, until: Instant)] = [:]
    /// The users whose entries the caller must look up.
    var entriesToCheck: [SignedUser] = []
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
    /// A table waits 5 s for its users, and then they connect again.
    private static let placeKept = Duration.seconds(15)
    private static let entryCheckInterval = Duration.seconds(2)
    /// With a longer queue than 400 entries, a user learns of a withdrawal later, or at the draw.
    private static let entryChecksPerRound = 50

    func isDue(at now: Instant) -> Bool { drawn.hasNews || now.hasReached(nextDeadline) }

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
        wasFull: Bool = false, region: String = "", givesSigns: Bool = false, now: Instant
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
        seeker.givesSigns = givesSigns
        if let entry = user.entry {
            seeker.entryEnd = now + .seconds(entry.secondsLeft)
            seeker.entryCheckAt = now + Self.entryCheckInterval
            entriesToCheck.append(user)
        }
        let earlier = user.entry.flatMap { seated.removeValue(forKey: $0.id)?.seeker }
        if let former = former ?? earlier, Pairing.Pool(of: former.user) == Pairing.Pool(of: user),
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

    /// Handles the store's answer. The next round refuses the user of a closed entry, unless that user's match runs.
    mutating func record(_ finding: EntryFinding) {
        switch finding {
        case .checked(let id): drawn.checked(entry: id)
        case .closed(let id, let match):
            for (session, seeker) in waiting where seeker.user.entry?.id == id {
                waiting[session]?.entryEnd = .longAgo
                if let match { waiting[session]?.paidMatch = match }
            }
        }
    }

    /// Handles the answer to `drawn`.
    mutating func confirm(_ session: SessionID, of gateway: GatewayID) {
        guard let seeker = waiting[session], seeker.gateway == gateway else { return }
        drawn.confirm(seeker)
        if seeker.user.entry != nil { entriesToCheck.append(seeker.user) }
    }

    /// Whether the session waits.
    func has(_ session: SessionID) -> Bool { waiting[session] != nil }

    /// The session with which the user waits.
    func session(of user: SignedUser) -> SessionID? { sessions[Array(user.id.utf8)] }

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
        drawn = DrawnTables()
        seated = [:]
        return queue.map { LobbyEffect($0.gateway, .moved($0.session)) }
    }

    /// Draws the tables that can be formed now, the oldest first, and sends those that are ready to servers with
    /// free seats.
    mutating func advance(to now: Instant, using generator: inout some RandomNumberGenerator)
        -> [LobbyEffect]
    {
        if drawn.hasNews, !now.hasReached(nextDeadline) {
            return settle(now: now, using: &generator)
        }
        defer {
            let isIdle = waiting.isEmpty && assignments.isEmpty && seated.isEmpty
            nextDeadline = isIdle ? nil : now + Self.interval
        }
        assignments = assignments.filter { $0.value.until > now }
        seated = seated.filter { $0.value.until > now }
        var effects = returnToMatches(now: now) + reviewEntries(now: now)
        effects += settle(now: now, using: &generator)
        guard placement.hasSeats, revocations != nil else { return effects }
        // Their first devices are on the way to a table, which has not reported them yet.
        let assigned = Set(assignments.values.map(\.seeker.digest))
        let asked = drawn.sessions
        let free = queue.filter { !assigned.contains($0.digest) && !asked.contains($0.session) }
        for table in pairing.tables(of: free, now: now, using: &generator) {
            effects += drawn.add(table, now: now).map {
                LobbyEffect($0.gateway, .drawn($0.session))
            }
        }
        return effects + settle(now: now, using: &generator) + announceMissing()
    }

    /// Tells each user who is not at a drawn table how many more users the pool needs, if that has changed.
    private mutating func announceMissing() -> [LobbyEffect] {
        let asked = drawn.sessions
        let free = waiting.values.filter { !asked.contains($0.session) }
        var outdated: [Seeker] = []
        for (pool, seekers) in Dictionary(grouping: free, by: { Pairing.Pool(of: $0.user) }) {
            let missing = max(0, pool.settings.options.houseRules.players - seekers.count)
            for var seeker in seekers where seeker.givesSigns && seeker.missing != missing {
                seeker.missing = missing
                waiting[seeker.session] = seeker
                outdated.append(seeker)
            }
        }
        return outdated.sorted { $0.ticket < $1.ticket }.map {
            LobbyEffect($0.gateway, .missing($0.session, count: $0.missing ?? 0))
        }
    }

    /// Refuses the users whose entries can't pay, and has the others checked now and then.
    private mutating func reviewEntries(now: Instant) -> [LobbyEffect] {
        let due = waiting.values.filter { $0.entryCheckAt <= now }
            .sorted { ($0.entryCheckAt, $0.ticket) < ($1.entryCheckAt, $1.ticket) }
        for seeker in due.prefix(Self.entryChecksPerRound) {
            waiting[seeker.session]?.entryCheckAt = now + Self.entryCheckInterval
            entriesToCheck.append(seeker.user)
        }
        let refused = waiting.values.filter { $0.entryEnd <= now }.sorted { $0.ticket < $1.ticket }
        return refused.map { seeker in
            remove(seeker.session)
            guard seeker.givesSigns, let match = seeker.paidMatch,
                let room = MatchJSON.room(ofMatch: match)
            else { return LobbyEffect(seeker.gateway, .refused(seeker.session, .badEntry)) }
            return LobbyEffect(seeker.gateway, .entryUsed(seeker.session, room, match: match))
        }
    }

    private mutating func settle(now: Instant, using generator: inout some RandomNumberGenerator)
        -> [LobbyEffect]
    {
        let outcomes = drawn.settle(now: now) { [waiting] in now < waiting[$0]?.entryEnd ?? now }
        return outcomes.flatMap { outcome in
            switch outcome {
            case .ready(let table): return assign(table, now: now, using: &generator)
            case .failed(let table, let silent):
                pairing.repeatDraw(of: table)
                // A client that wakes up connects again.
                return silent.compactMap { remove($0) }.map {
                    LobbyEffect($0.gateway, .close($0.session, .tryLater))
                }
            }
        }
    }

    private mutating func assign(
        _ table: Pairing.Table, now: Instant, using generator: inout some RandomNumberGenerator
    ) -> [LobbyEffect] {
        guard
            let room = placement.newRoom(in: table.first.region, using: &generator, where: { !$1 })
        else {
            pairing.repeatDraw(of: table)
            return []
        }
        let server = placement.owner(of: PlacementKey(code: room.number))
        let places = table.seated(using: &generator)
        let players = Seat.all.filter { seat in places.contains { $0.seat == seat } }
        // `newRoom` has counted the first player.
        if let server { for _ in players.dropFirst() { placement.takeSeat(at: server) } }
        return places.map { member, seat in
            // The session may have asked again since the draw, on another link.
            let seeker = remove(member.session) ?? member
            assignments[seeker.session] = Assignment(
                seeker: seeker, server: server, until: now + Self.arrivalTimeMax)
            if let id = seeker.user.entry?.id { seated[id] = (seeker, now + Self.placeKept) }
            return LobbyEffect(
                seeker.gateway, .assigned(seeker.session, room, seat, players: players))
        }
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
