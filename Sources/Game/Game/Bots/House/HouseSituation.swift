/// A hand with two or three players or without a trump, as the bots use it. `Situation` and its
/// finer rules of thumb rely on four players and a trump.
///
/// All cards are in the usual order (`NoTrumpCall.equivalent`).
struct HouseSituation {
    let variant: Variant
    private let trump: Suit?
    /// Only the viewer's cards, until `HouseSearch` adds possible cards of the others.
    var held = InlineArray<4, CardSet>(repeating: CardSet())
    /// The cards that may still be played, as far as the viewer knows.
    private var live: CardSet
    private(set) var voids = SeatSuits()
    private(set) var turn: Seat
    private var trick = Trick()
    private(set) var tricks: TeamCounts

    init(_ view: TableView, of seat: Seat) {
        let order = view.house.noTrump ?? .saras
        variant = Variant(view.house.rules)
        trump = view.trump
        live = CardSet(variant.pack.subtracting(view.house.burned).lazy.map(order.equivalent))
        turn = view.hakem ?? seat
        tricks = variant.emptyCounts
        for ply in 0..<view.plays.count { play(order.equivalent(of: view.plays[ply].card)) }
        held[seat.index] = CardSet(view.cards.lazy.map(order.equivalent))
    }

    var unseen: CardSet { live.subtracting(held[turn.index]) }
    var legalPlays: CardSet { held[turn.index].legalPlays(led: trick.led) }

    var openTrick: OpenTrick? {
        guard let best = trick.winner(trump: trump) else { return nil }
        return OpenTrick(
            winningCard: best.card,
            partnerWins: variant.team(of: best.seat) == variant.team(of: turn),
            isLastSeat: trick.count == variant.players - 1, trump: trump, legalPlays: legalPlays,
            unseen: unseen)
    }

    mutating func play(_ card: Card) {
        held[turn.index].remove(card)
        live.remove(card)
        if let led = trick.led, card.suit != led { voids.insert(led, of: turn) }
        trick.add(PlayedCard(seat: turn, card: card))
        turn = variant.seat(after: turn)
        guard trick.count == variant.players, let best = trick.winner(trump: trump) else { return }
        tricks[variant.team(of: best.seat)] += 1
        turn = best.seat
        trick = Trick()
    }

    /// Plays the hand to its end with `usualCard`, and returns the winner.
    mutating func finish() -> Team? {
        while true {
            if trick.count == 0, let winner = variant.winner(tricks: tricks) { return winner }
            guard let card = usualCard else { return nil }
            play(card)
        }
    }

    /// Takes the trick as cheaply as is safe, and otherwise plays the weakest card.
    var usualCard: Card? {
        guard let open = openTrick else { return lead }
        let isLast = open.isLastSeat
        if open.partnerWins, isLast || isTop(open.winningCard) {
            return weakest(of: legalPlays)
        }
        let winners = CardSet(legalPlays.lazy.filter { $0.beats(open.winningCard, trump: trump) })
        if !isLast, let safe = winners.first(where: isTop), safe.suit == trick.led { return safe }
        return weakest(of: winners) ?? weakest(of: legalPlays)
    }

    /// A card that no unseen one of its suit beats, or else the lowest of the longest plain suit.
    private var lead: Card? {
        let own = legalPlays
        let plain = trump.map { own.subtracting(own.of($0)) } ?? own
        let choice = plain.isEmpty ? own : plain
        return choice.first(where: isTop)
            ?? choice.max { choice.of($0.suit).count < choice.of($1.suit).count }
    }

    private func isTop(_ card: Card) -> Bool { unseen.above(card).isEmpty }

    private func weakest(of cards: CardSet) -> Card? {
        cards.min { $0.worth(trump: trump) < $1.worth(trump: trump) }
    }
}
