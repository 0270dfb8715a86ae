/// A change that a player, a bot or the room asks of a table. The acting seat is passed beside it.
public enum Action: Hashable, Sendable {
    /// A player takes a seat. `PlayerText.checkedName` must have accepted the name.
    case sit(name: String)
    /// A bot takes a free seat.
    case sitBot
    /// The player of the seat lost the connection or came back.
    case presence(online: Bool)
    /// Draws the first hakem and deals the first hand. All seats must be taken.
    case start
    case trump(Suit)
    case play(Card)
    case house(HouseMove)
    case say(String)
    case emote(String)
    /// The player gives up the seat. A bot takes it in a running match; otherwise it becomes free.
    case leave
    case change(TableChange)
}
