internal import Game
internal import Link
internal import PlayerProtocol

/// One turn of `RoomManager`: the time at which it runs, and what it produces.
struct RoomsTurn {
    /// A monotonic clock in milliseconds.
    private(set) var now = Milliseconds.min
    var tokens: TokenIssuer
    var effects: [RoomEffect] = []
    var feed: KeeperFeed
    /// Whether the site gets the results of all matches.
    var reportsResults = false
    /// The rooms whose next event for the ledgers was committed in this turn.
    var posting: [ReplicatedRoom] = []
    var counters = RoomCounters()
    private var failoverTimes: [Milliseconds] = []
    /// More times than this are not kept: the shell may never collect them.
    private let failoverTimesMax: Int

    init(tokens: SeatTokens, durability: Durability, failoverTimesMax: Int) {
        feed = KeeperFeed(durability)
        self.tokens = TokenIssuer(sealer: tokens)
        self.failoverTimesMax = failoverTimesMax
    }

    mutating func advance(to now: Milliseconds) {
        self.now = max(self.now, now)
    }

    mutating func send(_ frame: RoomFrame, to gateway: GatewayID) {
        effects.append(.send(gateway, frame))
    }

    mutating func send(_ frame: PeerFrame, to server: ServerInstance) {
        effects.append(.peer(server, frame))
    }

    /// - Parameter time: from the loss of a room's owner to the first commit on the next owner.
    mutating func recordFailover(after time: Milliseconds) {
        if failoverTimes.count < failoverTimesMax { failoverTimes.append(time) }
    }

    mutating func takeFailoverTimes() -> [Milliseconds] {
        defer { failoverTimes.removeAll() }
        return failoverTimes
    }
}
