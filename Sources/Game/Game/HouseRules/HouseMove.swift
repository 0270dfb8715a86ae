/// A move before the first card of a hand that only house rules have.
public enum HouseMove: Hashable, Sendable {
    /// The hakem plays without a trump.
    case noTrump(NoTrumpCall)
    /// The hakem gives the first cards back and gets a new deal.
    case redeal
    /// Puts a card out of play before the draws, with two players.
    case discard(Card)
    /// Takes two cards from the stock, and keeps the first or else the second.
    case draw(keep: Bool)

    /// The most moves in one hand: a new deal, a call, five discards and 21 draws.
    public static let perHandMax = 28

    /// The kind of turn that this move answers.
    public var turnKind: Turn.Kind {
        switch self {
        case .noTrump, .redeal: .trump
        case .discard: .discard
        case .draw: .draw
        }
    }

    private enum Code {
        static let redeal: UInt8 = 52
        static let pass: UInt8 = 53
        static let keep: UInt8 = 54
        static let noTrump: UInt8 = 55
    }

    /// The move in six bits.
    public var rawValue: UInt8 {
        switch self {
        case .discard(let card): card.rawValue
        case .redeal: Code.redeal
        case .draw(let keep): keep ? Code.keep : Code.pass
        case .noTrump(let call): Code.noTrump + call.rawValue
        }
    }

    /// Reads a ``rawValue``; `nil` if it is no move.
    public init?(rawValue: UInt8) {
        switch rawValue {
        case ..<Code.redeal: self = .discard(Card(index: Int(rawValue)))
        case Code.redeal: self = .redeal
        case Code.pass, Code.keep: self = .draw(keep: rawValue == Code.keep)
        default:
            guard let call = NoTrumpCall(rawValue: rawValue - Code.noTrump) else { return nil }
            self = .noTrump(call)
        }
    }
}

extension HouseMove: CustomStringConvertible {
    /// The move as a replay lists it.
    public var description: String {
        switch self {
        case .noTrump(let call): call.name
        case .redeal: "redeal"
        case .discard(let card): card.description
        case .draw(let keep): keep ? "keep" : "pass"
        }
    }
}

/// What players receive about a seat's ``HouseMove``.
public enum HouseEvent: Hashable, Sendable {
    /// The hakem plays without a trump.
    case noTrump(NoTrumpCall)
    /// The hakem gave these cards back.
    case redeal(CardSet)
    /// The seat discarded a card. Only that seat receives which one, in ``burned(_:)``.
    case discarded
    /// The seat drew and `kept` the first card or not; `stock` cards are left.
    case drew(kept: Bool, stock: Int)
    /// The card that the seat put out of play.
    case burned(Card)
    /// The top card of the stock.
    case offer(Card)

    /// Whether only the seat itself may see the event.
    var isPrivate: Bool {
        switch self {
        case .burned, .offer: true
        case .noTrump, .redeal, .discarded, .drew: false
        }
    }
}
