internal import Game

/// The keys of former players, which decide what seats their clients may take.
struct SeatBans {
    /// Players whom the host removed.
    private(set) var removed: [UInt64] = []
    /// Players who gave up a seat in this match. They have seen its cards.
    private(set) var formerSeats: [(key: UInt64, seat: Seat)] = []
    /// By seat: the player who gave it up in this hand, and so knows its present cards.
    private(set) var leftInThisHand = InlineArray<4, UInt64?>(repeating: nil)

    /// Each list keeps its latest entries: more than an evening needs, and few bytes in a record.
    static let entriesMax = 32

    /// If not, an unknown key may belong to a player who has seen the cards of a seat.
    var knowsAllFormerSeats: Bool { formerSeats.count < Self.entriesMax }

    mutating func addRemoved(_ key: UInt64) {
        removed = removed.suffix(Self.entriesMax - 1) + [key]
    }

    mutating func addFormerSeat(_ seat: Seat, of key: UInt64) {
        formerSeats.removeAll { $0 == (key, seat) }
        formerSeats = formerSeats.suffix(Self.entriesMax - 1) + [(key, seat)]
        leftInThisHand[seat.index] = key
    }

    mutating func beginHand() { leftInThisHand = InlineArray(repeating: nil) }

    mutating func beginMatch() { formerSeats = [] }
}
