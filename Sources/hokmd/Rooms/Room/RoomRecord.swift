internal import Core
internal import Game
internal import Link

/// The record of a room for its successors: the table's snapshot, and the state that a new owner
/// needs so that players notice no change.
///
/// Format 1: the format's number; the snapshot; four seats (issued tokens, session, its latest
/// input and which earlier ones were refused); the remaining and elapsed times; if there are
/// `quickSeats` or the room `wasBarelyPlayed`, a byte with a bit for each of them. A room of level 2
/// always has that byte, and then its `Attendance`. Readers skip the bits that they do not know,
/// and what a newer version adds at the end.
private struct RoomRecord {
    let table: [UInt8]
    var tokens = InlineArray<4, SeatTokensIssued>(repeating: SeatTokensIssued())
    var seatSessions = InlineArray<4, SeatSession?>(repeating: nil)
    let fillIn: Milliseconds?
    let overFor: Milliseconds?
    let desertedFor: Milliseconds?
    let quickSeats: Set<Seat>
    let wasBarelyPlayed: Bool
    /// Empty at level 1.
    let attendance: [UInt8]

    private static let format: UInt8 = 1
    private static let barelyPlayedBit: UInt8 = 0x10

    func encode() -> [UInt8] {
        var writer = WireWriter(reserving: 512)
        writer.byte(Self.format)
        writer.bytes(table)
        for seat in Seat.all {
            writer.varint(UInt64(tokens[seat.index].current))
            guard let seatSession = seatSessions[seat.index] else {
                writer.byte(0)
                continue
            }
            writer.byte(1)
            seatSession.encode(into: &writer)
        }
        writer.time(fillIn)
        writer.time(overFor)
        writer.time(desertedFor)
        if !quickSeats.isEmpty || wasBarelyPlayed || !attendance.isEmpty {
            let flags = wasBarelyPlayed ? Self.barelyPlayedBit : 0
            writer.byte(quickSeats.reduce(flags) { $0 | 1 << UInt8($1.index) })
        }
        writer.raw(attendance)
        return writer.bytes
    }
}

extension RoomRecord {
    fileprivate init(decoding record: [UInt8]) throws(WireError) {
        var reader = WireReader(record.span.bytes)
        guard try reader.byte() == Self.format else { throw .badValue }
        table = try reader.bytes(max: Table.snapshotBytesMax)
        for seat in Seat.all {
            guard let current = UInt32(exactly: try reader.varint()) else { throw .badValue }
            tokens[seat.index] = SeatTokensIssued(current: current)
            guard try reader.byte() == 1 else { continue }
            seatSessions[seat.index] = try SeatSession(from: &reader)
        }
        fillIn = try reader.time()
        overFor = try reader.time()
        desertedFor = try reader.time()
        let bits = reader.remaining > 0 ? try reader.byte() : 0
        quickSeats = Set(Seat.all.filter { bits >> UInt8($0.index) & 1 == 1 })
        wasBarelyPlayed = bits & Self.barelyPlayedBit != 0
        attendance = try reader.take(reader.remaining)
    }
}

extension WireWriter {
    /// Writes a duration or nil. A negative duration is written as zero.
    mutating func time(_ time: Milliseconds?) {
        varint(time.map { UInt64(max(0, $0)) + 1 } ?? 0)
    }
}

extension WireReader {
    @_lifetime(self: copy self)
    mutating func time() throws(WireError) -> Milliseconds? {
        // Longer than any deadline of a room. A wrong time must not make the record unusable.
        let value = min(try varint(), 366 * 86_400_000)
        return value == 0 ? nil : Milliseconds(value - 1)
    }
}

extension Room {
    /// - Parameter now: the present time on the clock that the room uses.
    func record(at now: Milliseconds) -> [UInt8] {
        var persons = WireWriter(reserving: attendance == nil ? 0 : 128)
        attendance?.encode(into: &persons, now: now)
        return RoomRecord(
            table: table.snapshot(at: now), tokens: tokens, seatSessions: seatSessions,
            fillIn: botFill.deadline.map { $0 - now }, overFor: expiry.overSince.map { now - $0 },
            desertedFor: expiry.desertedSince.map { now - $0 }, quickSeats: botFill.quickSeats,
            wasBarelyPlayed: expiry.wasBarelyPlayed, attendance: persons.bytes
        ).encode()
    }

    /// Whether a server of release 0.1.0 could not continue the room from this record.
    static func needsLevel2(record: [UInt8]) -> Bool {
        (try? RoomRecord(decoding: record)).map { Table.hasHouseRules(snapshot: $0.table) } ?? false
    }

    /// Restores a room from its record. It has no members yet and waits for the sessions with a
    /// seat.
    ///
    /// - Parameter revision: the revision of the record.
    init(
        record: [UInt8], revision: UInt64, settings: RoomSettings, now: Milliseconds
    ) throws(SnapshotError) {
        let parts: RoomRecord
        do throws(WireError) {
            parts = try RoomRecord(decoding: record)
        } catch { throw .wire(error) }
        let table = try Table(snapshot: parts.table, at: now)
        self.init(table, settings: settings, now: now)
        if attendance != nil {
            do throws(WireError) {
                attendance = try Attendance(record: parts.attendance, of: table.position, now: now)
            } catch { throw .wire(error) }
        }
        self.revision = revision
        tokens = parts.tokens
        seatSessions = parts.seatSessions
        botFill.deadline = parts.fillIn.map { now + $0 }
        expiry.overSince = parts.overFor.map { now - $0 }
        expiry.desertedSince = parts.desertedFor.map { now - $0 }
        expiry.wasBarelyPlayed = parts.wasBarelyPlayed
        occupancy = Occupancy(now: now) { [expiry, attendance] seat in
            [expiry.desertedSince, attendance?[seat]?.offlineSince].compactMap { $0 }.min()
        }
        botFill.quickSeats = parts.quickSeats
        for seat in Seat.all {
            guard let seatSession = seatSessions[seat.index],
                let occupant = table.position.seats[seat.index], !occupant.isBot,
                occupant.isOnline
            else { continue }
            absent.append(
                AbsentSession(
                    session: seatSession.session, seat: seat, until: now + RoomSettings.absenceMax))
        }
    }
}
