public import Game
public import Link

/// How a server runs its rooms.
public struct RoomSettings: Sendable {
    /// The most present players in all rooms. Above it, `create` and `join` return `overloaded`.
    /// While this many seats are held, each new player ends an abandoned room.
    public var capacity = 5_000
    /// Whether `capacity` comes from the machine, and not from the operator.
    public var isCapacityDerived = true
    /// The CPU limit of the process.
    public var cores = 1.0
    public var overload = OverloadLimit()
    /// How many servers hold each room, including its owner: 2 or 3. All servers of a cluster must
    /// agree.
    public var replicas = 2
    /// This server's share of the new players, in percent of a normal server's share.
    public var weight: UInt32 = NodeReport.Load.usualWeight
    /// Whether the server takes no rooms until the scaler assigns it another role.
    public var startsOnStandby = false
    public var durability = Durability.auto
    /// Whether the site gets the result of each match, also while gossip names no node that posts it.
    public var reportsResults = false
    /// The fewest rooms that a step of a planned change moves. Fewer would cost less than its view.
    public var stepRoomsMin = 8
    public var botStrength = BotStrength.normal
    /// The delay before a bot's move is shown; 0...0 in tests.
    public var botThinkTime = Duration.milliseconds(500)...Duration.milliseconds(1_400)

    public init() {}

    /// This server's usual weight in the view: the number of rooms that it can run, multiplied by
    /// its `weight` in percent.
    public var viewWeight: UInt32 {
        UInt32(clamping: max(1, capacity * Int(weight) / 100 / Seat.all.count))
    }

    /// A room ends when no session has been connected for this long: 4 hours.
    static let endAfterDesertion = Duration.seconds(4 * 3_600)
    /// A room that is deserted between matches or in its first hand ends sooner, after 10 minutes:
    /// its players lose little, and most of them only had a look.
    static let endUnstartedAfterDesertion = Duration.seconds(600)
    /// A disconnected player counts as present for this long, and a full server keeps the room.
    /// A reload of the page or a change of network takes less.
    static let presenceLasts = Duration.seconds(15)
    /// A room ends 10 minutes after its match, so that players can see the score and chat.
    static let endAfterMatch = Duration.seconds(600)
    /// A token is valid for a day: longer than any room exists without its players.
    static let tokenLifetimeSeconds: UInt64 = 86_400
    /// The longest time without a server that does not count against rooms.
    static let downtimeMaxSeconds: UInt64 = 86_400
    /// How long the room waits for a session whose gateway connection was lost before it tells the
    /// other players that this one is offline.
    static let absenceMax = Duration.seconds(5)
    /// How much longer it waits for a user who may forfeit, and may have to find another balancer.
    static let absenceWithStakeExtra = Duration.seconds(25)
    /// How much longer it may wait if many rooms lose the same gateway.
    static let absenceSpreadMax = Duration.seconds(2)
    /// How long a room waits for a server that may have its newest copy, while the other copies are
    /// possibly stale: 10 minutes.
    static let newestCopyWaitMax = Duration.seconds(600)
    /// Other servers that have the missing views send them within a second.
    static let historyAwaitedMax = Duration.seconds(1)
    /// Players are told of a pause that lasts this long. Turns do not time out during a pause.
    static let pauseNoticeDelay = Duration.seconds(1)
    /// Shorter pauses are normal network delays and do not extend any deadline.
    static let ignoredPauseMax = Duration.milliseconds(200)
    /// The most spectators of one room: each receives a copy of every event.
    static let spectatorsMax = 64
    /// The time after which bots fill a table that `quick` opened.
    static let quickBotsAfterSeconds = 10

    /// The players of a table that the matchmaker formed are all on their way.
    static let matchedBotsAfterSeconds = 5

    // The times of absence, hosts and rematches (docs/protocol.md).

    /// A bot stands in after this long without a connection. A change of network takes less.
    static let standInAfter = Duration.seconds(10)
    /// The delay before a stand-in's move, unless all bots are faster.
    static let standInThinking = Duration.milliseconds(800)
    /// How long an absent player's seat stays reserved.
    static let seatOpensAfter = Duration.seconds(180)
    /// Before a match, a disconnected player keeps the seat long enough to send invitations.
    static let seatLapsesAfter = Duration.seconds(120)
    /// How long a disconnected player stays host.
    static let hostChangesAfter = Duration.seconds(60)
    /// How long a rematch waits for answers after the first one.
    static let rematchAfter = Duration.seconds(30)
}

/// When rooms are written to the store.
public enum Durability: String, CaseIterable, Sendable {
    /// At the end of a hand, and with every move that has a stake or no copy on another machine.
    case auto
    /// With every move. Games wait while the store can't commit.
    case move
    case off
}
