public import JSON

/// What a player does on its turn.
public enum Move: Equatable, Sendable {
    case trump(RefereeSuit)
    case play(RefereeCard, hand: Int, ply: Int)
    case noTrump(RefereeCall, hand: Int, ply: Int)
    case redeal(hand: Int, ply: Int)
    case discard(RefereeCard, hand: Int, ply: Int)
    case draw(keeps: Bool, hand: Int, ply: Int)

    /// The move as a message of the protocol.
    public func message(id: Int) -> JSONValue {
        func marked(_ type: JSONValue, _ fields: JSONValue, _ hand: Int, _ ply: Int) -> JSONValue {
            var message: JSONValue = ["type": type, "id": .int(Int64(id))]
            for field in fields.members ?? [] { message[field.key] = field.value }
            message["hand"] = .int(Int64(hand))
            message["ply"] = .int(Int64(ply))
            return message
        }
        return switch self {
        case .trump(let suit):
            ["type": "trump", "id": .int(Int64(id)), "suit": .string(String(suit.rawValue))]
        case .play(let card, let hand, let ply):
            marked("play", ["card": .string(card.description)], hand, ply)
        case .noTrump(let call, let hand, let ply):
            marked("no_trump", ["call": .string(call.rawValue)], hand, ply)
        case .redeal(let hand, let ply): marked("redeal", [:], hand, ply)
        case .discard(let card, let hand, let ply):
            marked("discard", ["card": .string(card.description)], hand, ply)
        case .draw(let keeps, let hand, let ply): marked("draw", ["keep": .bool(keeps)], hand, ply)
        }
    }
}
