/// A card and the seat that played it.
struct PlacedCard: Hashable {
    let seat: Int
    let card: RefereeCard
}

/// The seat that wins a trick: the highest trump, otherwise the strongest card of the suit led.
func trickWinner(_ trick: [PlacedCard], trump: RefereeSuit?, call: RefereeCall?) -> Int? {
    guard let led = trick.first?.card.suit else { return nil }
    let trumps = trick.filter { $0.card.suit == trump }
    let inPlay = trumps.isEmpty ? trick.filter { $0.card.suit == led } : trumps
    let order = call ?? .saras
    return inPlay.max { order.strength(of: $0.card) < order.strength(of: $1.card) }?.seat
}
