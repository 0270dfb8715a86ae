internal import Game

/// The seats that persons may not take, by their keys.
struct SeatBans {
    /// Persons whom the host removed.
    private(set) var removed: [UInt64] = []
    /// Persons who gave up a seat in this match. They have seen its cards.
    private(set) var formerSeats: [(key: UInt64, seat: Seat)] = []

    /// Each list keeps its latest entries: more than an evening needs, and few bytes in a record.
    static let entriesMax = 32

    mutating func addRemoved(_ key: UInt64) {
        removed = removed.suffix(Self.entriesMax - 1) + [key]
    }

    mutating func addFormerSeat(_ seat: Seat, of key: UInt64) {
        formerSeats.removeAll { $0 == (key, seat) }
        formerSeats = formerSeats.suffix(Self.entriesMax - 1) + [(key, seat)]
    }

    mutating func beginMatch() { formerSeats = [] }
}
