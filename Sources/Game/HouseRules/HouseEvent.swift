/// What players are told about a seat's `HouseMove`.
public enum HouseEvent: Hashable, Sendable {
    case noTrump(NoTrumpCall)
    /// The hakem gave these cards back.
    case redeal(CardSet)
    case discarded
    case drew(kept: Bool, stock: Int)
    /// The card that the seat put out of play.
    case burned(Card)
    /// The top card of the stock.
    case offer(Card)

    /// Whether only the seat itself may see the event.
    var isPrivate: Bool {
        switch self {
        case .burned, .offer: true
        case .noTrump, .redeal, .discarded, .drew: false
        }
    }
}
