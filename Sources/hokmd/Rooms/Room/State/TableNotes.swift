internal import Core
internal import Game

/// What a room of level 2 stores beside its table: the tally of its matches, offers to concede, and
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
            (entries[index].concedes, isOutdated) = (false, true)
        }
    }
}

// The notes' part of a room's record. Servers of release 0.2.0 skip it.
extension TableNotes {
    /// The first byte, which is also the version of this part.
    static let mark: UInt8 = 0x52
    private static let strengths: [BotStrength?] = [nil, .easy, .normal, .strong]

    func encode(into writer: inout WireWriter) {
        writer.byte(Self.mark)
        writer.count(Self.strengths.firstIndex(of: strength) ?? 0)
        writer.count(entries.count)
        for entry in entries {
            writer.count(Int(entry.player))
            writer.count(entry.won)
            writer.count(entry.lost)
            writer.count(entry.concedes ? 1 : 0)
        }
    }

    init(from reader: inout WireReader) throws(WireError) {
        strength = Self.strengths[try reader.count(max: Self.strengths.count - 1)]
        for _ in 0..<(try reader.count(max: Seat.all.count)) {
            entries.append(
                Entry(
                    player: try reader.guestNumber(), won: try reader.count(max: Int(Int32.max)),
                    lost: try reader.count(max: Int(Int32.max)),
                    concedes: try reader.count(max: 1) == 1))
        }
    }
}
