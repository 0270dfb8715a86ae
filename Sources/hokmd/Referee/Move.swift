public import JSON

/// What a player does on its turn.
public enum Move: Equatable, Sendable {
    case trump(RefereeSuit)
    case play(RefereeCard, hand: Int, ply: Int)

    /// The move as a message of the protocol.
    public func message(id: Int) -> JSONValue {
        switch self {
        case .trump(let suit):
            ["type": "trump", "id": .int(Int64(id)), "suit": .string(String(suit.rawValue))]
        case .play(let card, let hand, let ply):
            [
                "type": "play", "id": .int(Int64(id)), "card": .string(card.description),
                "hand": .int(Int64(hand)), "ply": .int(Int64(ply)),
            ]
        }
    }
}
