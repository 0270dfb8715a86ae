/// The state of a table at one moment, without its history: seats, phase, score and the current
/// hand.
///
/// `apply` is a pure function: it reads no clock and draws no random numbers. All deals follow from
/// the room's secret in `TableIdentity`.
public struct Position: Sendable {
    public enum Phase: Sendable {
        case waiting
        case choosingTrump(Hand)
        case playing(Hand)
        case over(winner: Team)
    }

    public internal(set) var seats: InlineArray<4, Occupant?> = InlineArray(repeating: nil)
    public internal(set) var phase = Phase.waiting
    public internal(set) var score: TeamCounts
    /// The hakem of the current hand, or of the last one.
    public internal(set) var hakem: Seat?
    /// The number of the current hand, or of the last one; 0 before the first.
    public internal(set) var handNumber = 0
    /// The cards of the previous hand, so that its last move is recognised when a client sends it
    /// again.
    public internal(set) var lastPlays = Plays()

    /// The number of `seats` that are in use; the others stay empty.
    public internal(set) var seatCount: Int

    /// Set at a table of level 2.
    public internal(set) var company: Company?

    public init(variant: Variant = .standard) {
        seatCount = variant.players
        score = variant.emptyCounts
    }

    public var freeSeats: [Seat] { Seat.all.prefix(seatCount).filter { seats[$0.index] == nil } }

    /// The hand in progress.
    public var hand: Hand? {
        switch phase {
        case .choosingTrump(let hand), .playing(let hand): hand
        case .waiting, .over: nil
        }
    }

    public var isRunning: Bool {
        switch phase {
        case .choosingTrump, .playing: true
        case .waiting, .over: false
        }
    }

    /// The seat that must act now, if any.
    public func turn(limitMilliseconds: Int?) -> Turn? {
        switch phase {
        case .choosingTrump(let hand), .playing(let hand):
            Turn(
                seat: hand.turn, kind: hand.turnKind,
                mark: TurnMark(
                    hand: hand.number,
                    ply: hand.turnKind == .play ? hand.ply : hand.houseMoves.count),
                limitMilliseconds: limitMilliseconds)
        case .waiting, .over: nil
        }
    }
}
