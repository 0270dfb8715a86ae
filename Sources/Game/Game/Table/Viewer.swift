/// A client that is shown a table: the player of a seat, or a spectator.
public enum Viewer: Hashable, Sendable {
    case seat(Seat)
    case spectator

    public init(_ seat: Seat?) { self = seat.map { .seat($0) } ?? .spectator }
}

extension Event {
    /// The only seat that may see the event; `nil` if it is public.
    public var privateSeat: Seat? {
        switch self {
        case .cards(let seat, _): seat
        case .house(let seat, let event): event.isPrivate ? seat : nil
        case .seated, .presence, .left, .hakem, .deal, .turn, .trump, .played, .trick, .hand,
            .match, .said, .emoted, .company:
            nil
        }
    }

    /// Whether only this seat may see the event.
    public func isPrivate(to seat: Seat) -> Bool { privateSeat == seat }

    /// The event as a viewer may see it, or `nil` if it is private to another seat. Every event
    /// passes through here on its way to a client.
    public func visible(to viewer: Viewer) -> Event? {
        guard let privateSeat else { return self }
        return viewer == .seat(privateSeat) ? self : nil
    }
}
