internal import Core
internal import Game

/// What a room stores beside its table: the tally of its matches, offers to concede, and
/// the strength that the host chose for the bots.
struct TableNotes {
    /// The tally belongs to players and not to teams, so it stays true when partners change.
    struct Entry {
        let player: PlayerNumber
        var won = 0
        var lost = 0
        /// The offer lasts until the next deal.
        var concedes = false
    }

    var strength: BotStrength?
    private var entries: [Entry] = []
    /// Whether the clients need a new `table` message at the end of this change.
    var isOutdated = false

    /// - Returns: nil if the seat has no player.
    func entry(on seat: Seat, in position: borrowing Position) -> Entry? {
        position.number(on: seat).map { player in
            entries.first { $0.player == player } ?? Entry(player: player)
        }
    }

    /// Changes the entry of each seated player, and forgets the players who have gone.
    mutating func update(in position: Position, _ change: (Seat, inout Entry) -> Void) {
        entries = Seat.all.compactMap { seat in
            guard var entry = entry(on: seat, in: position) else { return nil }
            change(seat, &entry)
            return entry
        }
        isOutdated = true
    }

    mutating func endOffers() {
        for index in entries.indices where entries[index].concedes {
            entries[index].concedes = false
            isOutdated = true
        }
    }
}

extension TableNotes: RecordPart {
    static let tag: UInt8 = 0x52
    private static let strengths: [BotStrength?] = [nil, .easy, .normal, .strong]

    static func isNeeded(by room: borrowing RoomState) -> Bool { room.notes != nil }

    static func encode(
        _ room: borrowing RoomState, into writer: inout WireWriter, now: Instant
    ) {
        guard let notes = room.notes else { return }
        writer.count(strengths.firstIndex(of: notes.strength) ?? 0)
        writer.count(notes.entries.count)
        for entry in notes.entries {
            writer.count(Int(entry.player))
            writer.count(entry.won)
            writer.count(entry.lost)
            writer.count(entry.concedes ? 1 : 0)
        }
    }

    static func decode(from reader: inout WireReader, into room: inout RoomState) throws(WireError)
    {
        room.notes = TableNotes()
        room.notes?.strength = strengths[try reader.count(max: strengths.count - 1)]
        for _ in 0..<(try reader.count(max: Seat.all.count)) {
            room.notes?.entries.append(
                Entry(
                    player: try reader.guestNumber(), won: try reader.count(max: Int(Int32.max)),
                    lost: try reader.count(max: Int(Int32.max)),
                    concedes: try reader.count(max: 1) == 1))
        }
    }
}
