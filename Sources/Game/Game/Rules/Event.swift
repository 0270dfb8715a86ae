/// Something that happened at a table, as players are told. Some events are private to one seat;
/// `visible(to:)` enforces that.
public enum Event: Hashable, Sendable {
    case seated(Seat, name: String, isBot: Bool)
    case presence(Seat, online: Bool)
    case left(Seat)
    /// - Parameter draw: the cards that were turned up to choose the first hakem; empty in later
    ///   hands.
    case hakem(Seat, draw: [PlayedCard])
    case deal(hand: Int, commitment: Commitment)
    /// The cards that the seat holds. Private to that seat.
    case cards(Seat, CardSet)
    case turn(Turn)
    case trump(Seat, Suit)
    case played(Seat, Card)
    case house(Seat, HouseEvent)
    case trick(winner: Seat, tricks: TeamCounts)
    case hand(HandResult)
    case match(winner: Team, score: TeamCounts)
    case said(Seat, String)
    case emoted(Seat, String)
    case company(CompanyEvent)
}
