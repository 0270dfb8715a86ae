public import Game
public import Link
public import RoomMessages

/// What the caller of `RoomManager` has to carry out. The large case is `indirect`, so that the
/// frequent ones are cheap to move.
public enum RoomEffect: Equatable, Sendable {
    case send(GatewayID, RoomFrame)
    /// Sends a frame to another server, with the number of this server's view.
    case peer(ServerInstance, PeerFrame)
    /// There is no space for the frames of that server: break the link, so that it sends them
    /// again.
    case closeMisbehavingLink(ServerInstance)
    /// A revision was committed this long after the change. If the players were told of a pause, it
    /// ends now.
    case committed(after: Duration, endsPause: Bool)
    /// The time from the loss of a room's owner to the first commit on this server.
    case failedOver(after: Duration)
    case brokeInvariant(RoomCode, rule: String)
    /// A copy or the stored record of this room can't be decoded.
    case unreadable(RoomCode, isStored: Bool)
    /// Find a strong bot's move outside of the event loop, and return it with `botMoved`.
    indirect case findBotMove(BotMoveRequest)
    /// The turn is over for which this room's bot needed a move.
    case cancelBotMove(RoomCode)
    /// A public room that waits for players has this many free seats; 0 when it waits no longer.
    case vacancy(RoomCode, freeSeats: Int, OpenTable?)
    /// The lobby need not keep a seat for this player any longer: he has one here, or gave it up.
    case arrived(SessionID)
    /// The digests of the users who play the match of a pool in this room.
    case poolMatch(RoomCode, users: [UInt64])
    /// A player reported this name to the operator.
    case reported(RoomCode, name: String)
    indirect case note(RoomNote)
}

/// A turn for which a bot needs a move that takes too long for the event loop.
public struct BotMoveRequest: Equatable, Sendable {
    public var room: RoomCode
    public var mark: TurnMark
    public var view: TableView
    public var strength: BotStrength
    /// For the bot's random choices.
    public var seed: UInt64
    /// Whether players chose the strength, so that `BotWorkers.searchRate` applies.
    var isBudgeted = false

    /// A room has one turn at a time, so the `TurnMark` identifies the request.
    public static func == (left: BotMoveRequest, right: BotMoveRequest) -> Bool {
        left.room == right.room && left.mark == right.mark && left.seed == right.seed
    }
}
