internal import Core
internal import Gossip
internal import Link
internal import PlayerProtocol
internal import RoomMessages

/// The part of a server that seats the players of `quick`: a lobby and a matchmaker. Every server has this service,
/// but only the server that owns `key` gets the players.
///
/// `load` is always the present load of this server, which sends itself no reports.
struct LobbyService {
    private let node: NodeID
    private var lobby = Lobby()
    private var matchmaker = Matchmaker()
    /// All queued players may come from a balancer that has failed.
    private var contests = Contests(countMax: 10_000)
    /// For the codes of the lobby's new rooms.
    private var generator: SplitMix64
    /// For the matchmaker. Its users must be unable to predict a draw from the earlier ones.
    private var draws: Randomness
    private(set) var isHere = false

    static let key = PlacementKey(name: "lobby")

    init(on node: NodeID, seed: UInt64, draws: Randomness) {
        self.node = node
        self.draws = draws
        generator = SplitMix64(seed: seed)
    }

    /// The number of players who wait because all servers are full.
    var queueLength: Int { lobby.queueLength + matchmaker.queueLength }
    var listing: [OpenTable] { isHere ? lobby.listing : [] }

    /// Returns when `advance` must be called next, or `other` if that is earlier.
    func deadline(before other: Instant?) -> Instant? {
        guard let own = matchmaker.nextDeadline else { return other }
        return min(own, other ?? own)
    }

    func isDue(at now: Instant) -> Bool { lobby.queueLength > 0 || isRoundDue(at: now) }

    /// Assigns the seats that have become free. Call it after each turn if `isDue`.
    mutating func advance(to now: Instant, load: NodeReport.Load) -> [LobbyEffect] {
        lobby.record(load, of: node)
        let effects = lobby.assignSeats(using: &generator)
        guard isRoundDue(at: now) else { return effects }
        matchmaker.record(load, of: node)
        return effects + matchmaker.advance(to: now, using: &draws)
    }

    private func isRoundDue(at now: Instant) -> Bool { matchmaker.isDue(at: now) }

    /// - Parameter owner: the owner of `key` in the view.
    mutating func install(_ view: View, owner: NodeID?) -> [LobbyEffect] {
        lobby.install(view)
        matchmaker.install(view)
        defer { isHere = owner == node }
        return isHere && owner != node ? lobby.close() + matchmaker.close() : []
    }

    mutating func use(_ revocations: Revocations?) -> [LobbyEffect] { matchmaker.use(revocations) }

    /// Returns a user whose entry the caller must look up in the store. `record` takes the findings.
    mutating func popEntryToCheck() -> SignedUser? { matchmaker.entriesToCheck.popLast() }

    mutating func record(_ finding: EntryFinding) { matchmaker.record(finding) }

    /// Handles the load report of another server.
    mutating func record(_ load: NodeReport.Load, of server: NodeID) {
        lobby.record(load, of: server)
        matchmaker.record(load, of: server)
    }

    /// Handles a `seek`, a `present` or an `abandon`.
    mutating func receive(
        _ frame: GatewayFrame, from gateway: GatewayID, region: String, load: NodeReport.Load,
        now: Instant
    ) -> [LobbyEffect] {
        lobby.record(load, of: node)
        if case .present(let session) = frame {
            matchmaker.confirm(session, of: gateway)
            return []
        }
        guard
            case .seek(
                let session, let id, _, let wasFull, let user, let preferences, let former,
                let confirmation) =
                frame
        else {
            matchmaker.abandon(frame.session, of: gateway)
            return lobby.abandon(frame.session, of: gateway, using: &generator)
        }
        guard isHere else { return [LobbyEffect(gateway, .moved(session))] }
        let other = user.flatMap(matchmaker.session).flatMap { $0 == session ? nil : $0 }
        if let holder = other ?? former,
            contests.needsSign(of: session, with: confirmation, against: holder)
        {
            return [LobbyEffect(gateway, .contested(session))]
        }
        // The former session may be on its way to a table. The client then moves with the seat's token.
        if let former, !matchmaker.has(former) {
            return lobby.replace(former, by: session, of: gateway, id: id, region: region)
        }
        if let user {
            return matchmaker.seek(
                session, of: gateway, as: user, id: id, wasFull: wasFull, region: region,
                givesSigns: confirmation != .unsupported, now: now)
        }
        return lobby.seek(
            session, of: gateway, id: id, wasFull: wasFull, region: region,
            preferences: preferences, using: &generator)
    }

    /// Handles a `vacancy`, an `arrived` or a `poolMatch`.
    mutating func receive(_ frame: PeerFrame, from server: NodeID, load: NodeReport.Load)
        -> [LobbyEffect]
    {
        switch frame {
        case .vacancy(let room, let free, let table):
            lobby.record(load, of: node)
            return lobby.update(room, freeSeats: free, table: table, by: server, using: &generator)
        case .arrived(let session):
            lobby.arrived(session)
            matchmaker.arrived(session)
            return []
        case .poolMatch(let room, let users):
            matchmaker.matches.record(users, in: room, on: server)
            return []
        default: preconditionFailure("the lobby receives only reports about seats")
        }
    }

    mutating func lost(_ gateway: GatewayID, load: NodeReport.Load) -> [LobbyEffect] {
        lobby.record(load, of: node)
        matchmaker.lost(gateway)
        return lobby.lost(gateway, using: &generator)
    }

    mutating func lost(_ server: NodeID) {
        lobby.lost(server)
        matchmaker.lost(server)
    }
}
