/// A card and the seat that played it.
struct PlacedCard: Hashable {
    let seat: Int
    let card: RefereeCard
}

/// The seat that wins these four cards: the highest trump, otherwise the highest card of the suit
/// led.
func trickWinner(_ trick: [PlacedCard], trump: RefereeSuit?) -> Int? {
    guard let led = trick.first?.card.suit else { return nil }
    let trumps = trick.filter { $0.card.suit == trump }
    let inPlay = trumps.isEmpty ? trick.filter { $0.card.suit == led } : trumps
    return inPlay.max { $0.card.rank < $1.card.rank }?.seat
}
