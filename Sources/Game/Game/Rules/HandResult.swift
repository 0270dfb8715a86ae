/// The result of a hand, with the seed, room and hand number that open its `Commitment`.
public struct HandResult: Hashable, Sendable {
    public var winner: Team
    public var points: Int
    public var kot: Kot
    public var score: TeamCounts
    public var room: RoomCode
    public var hand: Int
    public var seed: Seed
}

/// How one-sided a hand was.
public enum Kot: UInt8, Sendable {
    case none, kot, hakemKot

    /// The value in messages to players and in results.
    package var name: String {
        switch self {
        case .none: "none"
        case .kot: "kot"
        case .hakemKot: "hakem_kot"
        }
    }
}
