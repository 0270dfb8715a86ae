internal import Game
internal import Link

/// All takeovers in the current view.
struct Takeovers {
    var pending: [RoomCode: Takeover] = [:]
    /// The takeovers that the next turns decide, the first one last.
    var queue: [RoomCode] = []
    /// False only if no takeover has a possibly stale copy.
    private var mayHaveStale = false
    /// Servers that have offered all their copies in the current view.
    private var completedOffers: Set<ServerInstance> = []

    /// Four seats with all inputs that a gateway keeps for each, and the most spectators, twice.
    private static let waitingMax = 2 * (4 * 65 + RoomSettings.spectatorsMax)

    /// Sorted, because equal inputs must give equal effects.
    var sortedCodes: [RoomCode] { Self.sorted(pending) }

    private static func sorted(_ takeovers: [RoomCode: Takeover]) -> [RoomCode] {
        takeovers.keys.sorted { $0.number < $1.number }
    }

    /// Queues all takeovers. Rooms whose players wait for an answer come first.
    mutating func queueAll() {
        queue = pending.map { code, takeover in
            (rank: takeover.waiting.contains { $0.frame.awaitedRoom != nil } ? 0 : 1, code: code)
        }.sorted { ($0.rank, $0.code.number) > ($1.rank, $1.code.number) }.map(\.code)
    }

    /// Starts over for a newer view.
    ///
    /// - Returns: the frames that waited, with their rooms.
    mutating func restart() -> [(room: RoomCode, waiting: Takeover.WaitingFrame)] {
        completedOffers = []
        return interrupt()
    }

    /// Ends all takeovers without a result.
    mutating func interrupt() -> [(room: RoomCode, waiting: Takeover.WaitingFrame)] {
        let interrupted = pending
        (pending, queue, mayHaveStale) = ([:], [], false)
        return Self.sorted(interrupted).flatMap { code in
            (interrupted[code]?.waiting ?? []).map { (room: code, waiting: $0) }
        }
    }

    // MARK: Offers

    mutating func completeOffers(of server: ServerInstance) { completedOffers.insert(server) }

    func hasAllOffers(of server: ServerInstance) -> Bool { completedOffers.contains(server) }

    /// Whether every other server of the view has offered all its copies. A room that is not here
    /// then is on none of them.
    func hasAllOffers(in map: ServerMap, at own: ServerInstance?) -> Bool {
        map.servers.allSatisfy { $0 == own || completedOffers.contains($0) }
    }

    // MARK: Frames that wait

    /// Keeps a frame until the takeover of its room is finished.
    ///
    /// - Returns: false if too many frames wait. Then all frames of the session are dropped: it
    ///   attaches again and resends them.
    mutating func enqueue(
        _ frame: GatewayFrame, from gateway: GatewayID, for code: RoomCode
    ) -> Bool {
        var takeover = pending.removeValue(forKey: code) ?? Takeover()
        let hasSpace = takeover.waiting.count < Self.waitingMax
        var startsOver = !hasSpace
        if case .attach = frame { startsOver = true }
        if startsOver { takeover.waiting.removeAll { $0.frame.session == frame.session } }
        if hasSpace { takeover.waiting.append(.init(frame: frame, gateway: gateway)) }
        pending[code] = takeover
        return hasSpace
    }

    func hasWaiting(_ session: SessionID, of gateway: GatewayID, for code: RoomCode) -> Bool {
        pending[code]?.waiting.contains { $0.frame.session == session && $0.gateway == gateway }
            ?? false
    }

    mutating func removeWaiting(_ session: SessionID, for code: RoomCode) {
        pending[code]?.waiting.removeAll { $0.frame.session == session }
    }

    mutating func removeWaiting(of gateway: GatewayID) {
        for code in Array(pending.keys) {
            pending[code]?.waiting.removeAll { $0.gateway == gateway }
        }
    }

    // MARK: Possibly stale copies

    mutating func markPossiblyStale(_ code: RoomCode, now: Milliseconds) {
        if pending[code]?.possiblyStaleSince == nil { pending[code]?.possiblyStaleSince = now }
        mayHaveStale = true
    }

    /// When the first room with a possibly stale copy is given up.
    var giveUpDeadline: Milliseconds? {
        guard mayHaveStale, !pending.isEmpty else { return nil }
        return pending.values.compactMap(\.possiblyStaleSince).min()
            .map { $0 + RoomSettings.newestCopyWaitMax }
    }

    /// Rooms whose newest copy did not arrive in time.
    func expired(at now: Milliseconds) -> [RoomCode] {
        guard let giveUpDeadline, giveUpDeadline <= now else { return [] }
        return sortedCodes.filter { code in
            pending[code]?.possiblyStaleSince
                .map { $0 + RoomSettings.newestCopyWaitMax <= now } ?? false
        }
    }
}

/// The takeover of one room: this server should run it by the current view, and collects the copies
/// that other servers offer.
struct Takeover {
    struct WaitingFrame {
        let frame: GatewayFrame
        let gateway: GatewayID
    }

    var offers: [ServerInstance: RoomOffer] = [:]
    /// The frames of players who attach meanwhile, for each session from its attach on.
    var waiting: [WaitingFrame] = []
    /// Since when the best copy has possibly been stale; nil if it is the newest, or none is known.
    var possiblyStaleSince: Milliseconds?
}

extension GatewayFrame {
    /// The room whose answer a player waits for. A gateway rejoins without its player's knowledge.
    var awaitedRoom: RoomCode? {
        switch self {
        case .attach(_, _, _, .rejoin, _), .detach, .withdraw, .seek, .abandon, .echo: nil
        case .attach(_, _, let room, _, _), .input(_, _, let room, _, _): room
        }
    }
}
