/// A table as one viewer may see it. Clients get it as `state`, and bots decide by it alone.
public struct TableView: Sendable {
    public enum Phase: Sendable { case waiting, choosingTrump, playing, over }

    public var viewer: Viewer
    public var phase: Phase
    public var seats: InlineArray<4, Occupant?>
    public var target: Int
    public var score: TeamCounts
    public var handNumber: Int
    public var hakem: Seat?
    public var trump: Suit?
    public var house: HouseView
    /// The viewer's own cards; none for a spectator.
    public var cards: CardSet
    /// The number of cards that each seat holds.
    public var counts: InlineArray<4, Int>
    public var turn: Turn?
    public var trick: Trick
    public var tricks: TeamCounts
    /// The cards that were played in this hand, in order.
    public var plays: Plays
    public var commitment: Commitment?

    /// The cards that the viewer may play now; empty unless it is the viewer's turn to play a card.
    public var legalPlays: CardSet {
        guard case .seat(let seat) = viewer, let turn, turn.kind == .play, turn.seat == seat else {
            return CardSet()
        }
        return cards.legalPlays(led: trick.led)
    }
}

extension Table {
    /// The table as one viewer may see it.
    public func view(for viewer: Viewer) -> TableView {
        let hand = position.hand
        var counts = InlineArray<4, Int>(repeating: 0)
        for seat in Seat.all { counts[seat.index] = hand?.visibleCards(of: seat).count ?? 0 }
        var own = CardSet()
        if case .seat(let seat) = viewer, let hand { own = hand.visibleCards(of: seat) }
        return TableView(
            viewer: viewer, phase: viewPhase, seats: position.seats,
            target: identity.options.target, score: position.score,
            handNumber: position.handNumber, hakem: position.hakem, trump: hand?.trump,
            house: HouseView(rules: identity.options.houseRules, hand: hand, viewer: viewer),
            cards: own, counts: counts, turn: turn, trick: hand?.trick ?? Trick(),
            tricks: hand?.tricks ?? identity.variant.emptyCounts, plays: hand?.plays ?? Plays(),
            commitment: hand?.commitment)
    }

    private var viewPhase: TableView.Phase {
        switch position.phase {
        case .waiting: .waiting
        case .choosingTrump: .choosingTrump
        case .playing: .playing
        case .over: .over
        }
    }
}
