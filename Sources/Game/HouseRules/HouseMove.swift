/// A move before the first card of a hand that only house rules have.
public enum HouseMove: Hashable, Sendable {
    case noTrump(NoTrumpCall)
    case redeal
    case discard(Card)
    /// Takes two cards from the stock, and keeps the first or else the second.
    case draw(keep: Bool)

    /// The most in one hand: a new deal, a call, five discards and 21 draws.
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
