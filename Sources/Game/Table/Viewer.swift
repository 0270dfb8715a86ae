/// A client that is shown a table: the player of a seat, or a spectator.
public enum Viewer: Hashable, Sendable {
    case seat(Seat)
    case spectator

    public init(_ seat: Seat?) { self = seat.map { .seat($0) } ?? .spectator }
}

extension Event {
    /// Whether only this seat may see the event.
    public func isPrivate(to seat: Seat) -> Bool {
        visible(to: .spectator) == nil && visible(to: .seat(seat)) != nil
    }

    /// The event as a viewer may see it, or `nil` if it is private to another seat. Every event
    /// passes through here on its way to a client.
    public func visible(to viewer: Viewer) -> Event? {
        switch self {
        case .cards(let seat, _): viewer == .seat(seat) ? self : nil
        case .house(let seat, let event): !event.isPrivate || viewer == .seat(seat) ? self : nil
        case .seated, .presence, .left, .hakem, .deal, .turn, .trump, .played, .trick, .hand,
            .match, .said, .emoted, .company:
            self
        }
    }
}
