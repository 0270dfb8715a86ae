/// Which guest has which seat at one moment.
public struct Seating: Sendable {
    private let numbers: InlineArray<4, Guest.Number?>

    public init(_ position: borrowing Position) {
        numbers = InlineArray { position.seats[$0]?.guest?.number }
    }

    public func seat(of guest: Guest.Number?) -> Seat? {
        guest.flatMap { guest in Seat.all.first { numbers[$0.index] == guest } }
    }
}
