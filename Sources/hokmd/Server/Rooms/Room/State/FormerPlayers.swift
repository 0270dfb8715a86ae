internal import Core
internal import Game

/// The latest players who have left a table. They can still be reported, and their lines
/// of chat keep an author by which they can be erased.
struct FormerPlayers {
    struct Entry {
        let number: PlayerNumber
        let key: UInt64
        let seat: Seat
        let person: MatchSheet.Person
    }

    /// The oldest is first.
    var all: [Entry] = []

    /// Each takes up to 240 bytes in the room's record.
    private static let entriesMax = 16

    mutating func add(_ entry: Entry) { all = all.suffix(Self.entriesMax - 1) + [entry] }
}

extension FormerPlayers: RecordPart {
    static let tag: UInt8 = 0x58

    static func isNeeded(by room: borrowing RoomState) -> Bool { !room.formerPlayers.all.isEmpty }

    static func encode(_ room: borrowing RoomState, into writer: inout WireWriter, now: Instant) {
        writer.count(room.formerPlayers.all.count)
        for entry in room.formerPlayers.all {
            writer.count(Int(entry.number))
            writer.fixed(entry.key)
            writer.byte(entry.seat.rawValue)
            writer.person(entry.person)
        }
    }

    static func decode(from reader: inout WireReader, into room: inout RoomState) throws(WireError)
    {
        for _ in 0..<(try reader.count(max: entriesMax)) {
            room.formerPlayers.add(
                Entry(
                    number: try reader.guestNumber(), key: try reader.fixed(),
                    seat: try Seat(from: &reader), person: try reader.person() ?? .init()))
        }
    }
}

extension RoomState {
    /// The player on this seat, as the room remembers one who leaves.
    func entry(on seat: Seat) -> FormerPlayers.Entry? {
        guard let number = position.number(on: seat), let key = players[seat]?.key,
            let person = person(on: seat)
        else { return nil }
        return FormerPlayers.Entry(number: number, key: key, seat: seat, person: person)
    }

    /// The former players, and then the present ones.
    var knownPlayers: [FormerPlayers.Entry] {
        formerPlayers.all + Seat.all.compactMap { entry(on: $0) }
    }
}
