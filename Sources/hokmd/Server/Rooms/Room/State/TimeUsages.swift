internal import Core
internal import Game

/// The players who have been late in this match, by seat. `TurnTimes` has the rules.
struct TimeUsages {
    struct Usage: Equatable {
        /// The entry applies to this player alone, also after the player has left and sat down again.
        let key: UInt64
        /// The turns that the player has let pass since the last own move.
        var lapses = 0
        /// How much of the lag allowance is spent.
        var lag: Duration = .zero
    }

    private var entries: [(seat: Seat, usage: Usage)] = []

    var isEmpty: Bool { entries.isEmpty }

    subscript(seat: Seat) -> Usage? {
        get { entries.first { $0.seat == seat }?.usage }
        set {
            entries.removeAll { $0.seat == seat }
            if let newValue, newValue != Usage(key: newValue.key) {
                entries.append((seat, newValue))
            }
        }
    }
}

extension RoomState {
    /// Nil if the seat has no player.
    func timeUsage(on seat: Seat) -> TimeUsages.Usage? {
        guard let key = players[seat]?.key else { return nil }
        if let usage = timeUsages[seat], usage.key == key { return usage }
        return TimeUsages.Usage(key: key)
    }
}

extension TimeUsages: RecordPart {
    static let tag: UInt8 = 0x57

    static func isNeeded(by room: borrowing RoomState) -> Bool {
        !room.timeUsages.isEmpty || (room.table.turnEnd ?? .never) < room.now
    }

    static func encode(
        _ room: borrowing RoomState, into writer: inout WireWriter, now: Instant
    ) {
        // The table's snapshot has no deadline that has passed.
        writer.time(room.table.turnEnd.map { min(now - $0, TurnTimes.lagAllowanceMax) })
        writer.count(room.timeUsages.entries.count)
        for (seat, usage) in room.timeUsages.entries {
            writer.byte(seat.rawValue)
            writer.fixed(usage.key)
            writer.count(usage.lapses)
            writer.time(usage.lag)
        }
    }

    static func decode(from reader: inout WireReader, into room: inout RoomState) throws(WireError)
    {
        if let overrun = try reader.time() { room.backdateDeadline(by: overrun) }
        for _ in 0..<(try reader.count(max: Seat.all.count)) {
            let seat = try Seat(from: &reader)
            room.timeUsages[seat] = Usage(
                key: try reader.fixed(), lapses: try reader.count(max: Int(Int32.max)),
                lag: try reader.time() ?? .zero)
        }
    }
}
