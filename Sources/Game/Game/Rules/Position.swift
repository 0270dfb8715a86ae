/// The state of a table at one moment, without its history: seats, phase, score and the current
/// hand.
///
/// `apply` is a pure function: it reads no clock and draws no random numbers. All deals follow from
/// the room's secret in `TableIdentity`.
public struct Position: Sendable {
    /// The hand is boxed, because Swift copies the payload for each test of the case.
    public enum Phase: Sendable {
        case waiting
        indirect case choosingTrump(Hand)
        indirect case playing(Hand)
        case over(winner: Team)
    }

    public internal(set) var seats: InlineArray<4, Occupant?> = InlineArray(repeating: nil)
    public private(set) var phase = Phase.waiting
    /// Follows from `phase`, and has no time limit. It is stored because a move reads it six times.
    private(set) var currentTurn: Turn?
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

    /// Nil at a table that plays a single match with fixed seats.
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

    public var isRunning: Bool { currentTurn != nil }

    /// The seat that must act now, if any.
    public func turn(limitMilliseconds: Int?) -> Turn? {
        currentTurn?.limited(to: limitMilliseconds)
    }

    mutating func enter(_ phase: Phase) {
        self.phase = phase
        switch phase {
        case .choosingTrump(let hand), .playing(let hand):
            let kind = hand.turnKind
            let ply = kind == .play ? hand.ply : hand.houseMoves.count
            currentTurn = Turn(
                seat: hand.turn, kind: kind, mark: TurnMark(hand: hand.number, ply: ply),
                limitMilliseconds: nil)
        case .waiting, .over: currentTurn = nil
        }
    }
}
