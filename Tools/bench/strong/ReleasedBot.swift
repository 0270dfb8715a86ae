internal import Core

/// The strong bot of release 0.2.0. This file is compiled with that release's module `Game`, whose
/// types differ from today's, so seats, suits and cards are passed as their raw values.
public enum ReleasedBot {
    /// Returns the suit to name if `trump` is `nil`, and otherwise the card to play.
    public static func move(
        seat: UInt8, hakem: UInt8, trump: UInt8?, cards: UInt64,
        plays: [(seat: UInt8, card: UInt8)], seed: UInt64
    ) -> UInt8? {
        let seat = Seat(wrapping: seat)
        var played = Plays()
        for (seat, card) in plays {
            played.append(PlayedCard(seat: Seat(wrapping: seat), card: Card(index: Int(card))))
        }
        let turn = Turn(
            seat: seat, kind: trump == nil ? .trump : .play,
            mark: TurnMark(hand: 1, ply: plays.count))
        // By the standard rules, this bot derives the trick and all counts from the plays.
        let view = TableView(
            viewer: .seat(seat), phase: trump == nil ? .choosingTrump : .playing,
            seats: .init(repeating: nil), target: 7, score: TeamCounts(), handNumber: 1,
            hakem: Seat(wrapping: hakem), trump: trump.flatMap(Suit.init(rawValue:)),
            house: HouseView(rules: HouseRules(), hand: nil, viewer: .seat(seat)),
            cards: CardSet(bits: cards), counts: .init(repeating: 0), turn: turn, trick: Trick(),
            tricks: TeamCounts(), plays: played)
        var generator = SplitMix64(seed: seed)
        let move = Bot(.strong).choose(view, using: &generator)
        if case .trump(let suit) = move { return suit.rawValue }
        if case .play(let card) = move { return card.rawValue }
        return nil
    }
}
