internal import Core
internal import Game
internal import Gossip
internal import Link
internal import PlayerProtocol

/// Forms whole tables from the users whose tokens state a pool, a party or a rating, as a state
/// machine without I/O. It runs beside `Lobby`, and `Pairing` decides who sits together.
///
/// A user waits at most once. The queue is not replicated: when the lobby moves, gateways ask again
/// for each of their users, whose waiting times begin anew.
struct Matchmaker {
    struct Seeker {
        let gateway: GatewayID
        let session: SessionID
        /// The region of the gateway; empty if it has none.
        let region: String
        let user: SignedUser
        var since: Milliseconds
        /// Increases with each new user, and orders the queue.
        var ticket: UInt64
    }

    /// A user on his way to a table.
    private struct Assignment {
        let seeker: Seeker
        let server: NodeID?
        let until: Milliseconds
    }

    private var waiting: [SessionID: Seeker] = [:]
    /// The session of each waiting user, by the bytes of his ID, as rooms compare it.
    private var sessions: [[UInt8]: SessionID] = [:]
    private var assignments: [SessionID: Assignment] = [:]
    private var lastTicket: UInt64 = 0
    private var placement = RoomPlacement()
    /// When `advance` must be called next.
    private(set) var nextDeadline: Milliseconds?

    /// The time between two rounds, each of which sorts the whole queue.
    static let interval: Milliseconds = 250
    /// How long a seat stays counted if the report of its user's arrival is lost.
    private static let arrivalTimeMax: Milliseconds = 5_000

    /// The number of users who wait because all servers are full. Waiting for other players is no
    /// reason to launch a server.
    var queueLength: Int { waiting.isEmpty || placement.hasSeats ? 0 : waiting.count }

    mutating func install(_ view: View) { placement.install(view) }

    /// Updates the load of a server. It does not include the users who are on their way there.
    mutating func record(_ load: NodeReport.Load, of node: NodeID) {
        var load = load
        // The server counts as full unless it has seats for a whole table.
        load.players += max(0, min(Seat.all.count, load.capacity) - 1)
        load.players += assignments.values.count { $0.server == node }
        placement.update(load, of: node)
    }

    /// Handles a user who asks for a seat. His new session replaces one that waits, and takes its
    /// place if the pool is the same. A user who was refused at his table gets his place back.
    ///
    /// - Parameter wasFull: whether the table's server refused him because it is full.
    mutating func seek(
        _ session: SessionID, of gateway: GatewayID, as user: SignedUser, id: Int64?,
        wasFull: Bool = false, region: String = "", now: Milliseconds
    ) -> [LobbyEffect] {
        var effects: [LobbyEffect] = []
        let refused = assignments.removeValue(forKey: session)
        if wasFull, let server = refused?.server { placement.markFull(server) }
        var former = remove(session) ?? refused?.seeker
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
            ticket: lastTicket)
        if let former, former.user.pool == user.pool {
            (seeker.since, seeker.ticket) = (former.since, former.ticket)
        }
        (waiting[session], sessions[Array(user.id.utf8)]) = (seeker, session)
        nextDeadline = nextDeadline ?? now + Self.interval
        // Users are not seated in order, so the position is not updated.
        return effects + [LobbyEffect(gateway, .queued(session, id: id, position: waiting.count))]
    }

    /// Handles a user who has taken or given up his assigned seat.
    mutating func arrived(_ session: SessionID) { assignments[session] = nil }

    /// Handles a user who stops waiting. After a handover, his session may wait on another link.
    mutating func abandon(_ session: SessionID, of gateway: GatewayID) {
        if waiting[session]?.gateway == gateway { remove(session) }
        if assignments[session]?.seeker.gateway == gateway { arrived(session) }
    }

    /// Handles the loss of a gateway, with all its waiting users.
    mutating func lost(_ gateway: GatewayID) {
        for (session, seeker) in waiting where seeker.gateway == gateway { remove(session) }
    }

    /// Handles the loss of the connection to a server.
    mutating func lost(_ server: NodeID) { placement.markFull(server) }

    /// Empties the queue because another server has the lobby now. The users ask there.
    mutating func close() -> [LobbyEffect] {
        defer { (waiting, sessions, assignments, nextDeadline) = ([:], [:], [:], nil) }
        return queue.map { LobbyEffect($0.gateway, .moved($0.session)) }
    }

    /// Sends the tables that can be formed now to servers with free seats, the oldest first.
    mutating func advance(to now: Milliseconds, using generator: inout some RandomNumberGenerator)
        -> [LobbyEffect]
    {
        defer { nextDeadline = waiting.isEmpty && assignments.isEmpty ? nil : now + Self.interval }
        assignments = assignments.filter { $0.value.until > now }
        guard placement.hasSeats else { return [] }
        let regions = Set(waiting.values.map(\.region)).filter(placement.hasSeats(in:))
        var effects: [LobbyEffect] = []
        for table in Pairing.tables(of: queue, regions: regions, now: now) {
            let room = placement.newRoom(in: table.region, using: &generator) { !$1 }
            guard let room else { break }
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

    private var queue: [Seeker] { waiting.values.sorted { $0.ticket < $1.ticket } }

    @discardableResult
    private mutating func remove(_ session: SessionID) -> Seeker? {
        guard let seeker = waiting.removeValue(forKey: session) else { return nil }
        sessions[Array(seeker.user.id.utf8)] = nil
        return seeker
    }
}
