public import Game

/// A turn for which a strong bot needs a move.
public struct BotMoveRequest: Sendable {
    public var room: RoomCode
    public var mark: TurnMark
    public var view: TableView
    /// For the bot's random choices.
    public var seed: UInt64
}

extension BotMoveRequest: Equatable {
    /// A room has one turn at a time, so its mark identifies the request.
    public static func == (left: BotMoveRequest, right: BotMoveRequest) -> Bool {
        left.room == right.room && left.mark == right.mark && left.seed == right.seed
    }
}
