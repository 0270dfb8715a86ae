/// The strong bot's search in a `HouseSituation`: it plays each legal card in the same random deals,
/// and chooses the one with the best total by `Stakes`.
struct HouseSearch {
    let situation: HouseSituation
    /// The number of cards that each seat holds.
    let counts: InlineArray<4, Int>
    let stakes: Stakes

    /// Few enough that 17 cards take milliseconds.
    private static let worlds = 80

    func card(using generator: inout some RandomNumberGenerator, isCancelled: () -> Bool) -> Card? {
        guard var best = situation.usualCard else { return nil }
        var sums = InlineArray<52, Double>(repeating: 0)
        for _ in 0..<Self.worlds where situation.legalPlays.count > 1 && !isCancelled() {
            let world = world(using: &generator)
            for card in situation.legalPlays {
                var playout = world
                playout.play(card)
                guard let winner = playout.finish() else { continue }
                sums[card.index] += stakes.value(winner: winner, tricks: playout.tricks)
            }
        }
        for card in situation.legalPlays where sums[card.index] > sums[best.index] { best = card }
        return best
    }

    /// Deals the unseen cards, first to the seat with the least choice. A seat gets a suit that it
    /// did not follow only if no other cards are left.
    private func world(using generator: inout some RandomNumberGenerator) -> HouseSituation {
        var world = situation
        var rest = situation.unseen
        let others = situation.variant.seats.filter { $0 != situation.turn }
        for seat in others.sorted(by: { possible(for: $0).count < possible(for: $1).count }) {
            var fitting = rest.intersection(possible(for: seat))
            let cards = WorldSampler.draw(counts[seat.index], from: &fitting, using: &generator)
            rest = rest.subtracting(cards)
            let missing = counts[seat.index] - cards.count
            world.held[seat.index] = cards.union(
                WorldSampler.draw(missing, from: &rest, using: &generator))
        }
        return world
    }

    private func possible(for seat: Seat) -> CardSet {
        CardSet(situation.unseen.lazy.filter { !situation.voids.contains($0.suit, of: seat) })
    }
}
