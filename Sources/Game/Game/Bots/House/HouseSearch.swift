/// The strong bot's search in a `HouseSituation`: it plays each legal card in the same random deals,
/// and chooses the best `Contender` by `Stakes`.
struct HouseSearch {
    let situation: HouseSituation
    /// The number of cards that each seat holds.
    let counts: InlineArray<4, Int>
    let stakes: Stakes

    /// Few enough that 17 cards take milliseconds.
    private static let worlds = 80
    /// The usual card wins a tie by this head start, in the unit of `Stakes`.
    private static let headStart = 0.001

    func card(using generator: inout some RandomNumberGenerator, isCancelled: () -> Bool) -> Card? {
        guard let usual = situation.usualCard else { return nil }
        var contenders = situation.legalPlays.map {
            Contender($0, in: situation.openTrick, headStart: $0 == usual ? Self.headStart : 0)
        }
        for _ in 0..<Self.worlds where contenders.count > 1 && !isCancelled() {
            let world = world(using: &generator)
            for index in contenders.indices {
                var playout = world
                playout.play(contenders[index].card)
                let value = playout.finish().map {
                    stakes.value(winner: $0, tricks: playout.tricks)
                }
                contenders[index].add(value ?? 0)
            }
        }
        return Contender.best(of: contenders).card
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
