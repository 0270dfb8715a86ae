internal import Core
internal import Game
internal import Link

// The last part of the record of a room of level 2.
extension Attendance {
    func encode(into writer: inout WireWriter, now: Milliseconds) {
        writer.count(Int(guestCount))
        writer.fixed(creatorKey)
        writer.time(rematchAt.map { $0 - now })
        for attendee in attendees { attendee?.encode(into: &writer, now: now) }
        writer.count(lapsed.count)
        for each in lapsed {
            writer.byte(each.seat.rawValue)
            writer.text(each.name)
            writer.byte(each.picture)
            each.attendee.encode(into: &writer, now: now)
            writer.fixed(each.tokens.current)
        }
        writer.count(watchers.all.count)
        for watcher in watchers.all { watcher.encode(into: &writer) }
        writer.count(bans.removed.count)
        for key in bans.removed { writer.fixed(key) }
        writer.count(bans.formerSeats.count)
        for (key, seat) in bans.formerSeats {
            writer.byte(seat.rawValue)
            writer.fixed(key)
        }
        late.encode(into: &writer, with: watchers)
    }

    init(record: [UInt8], of position: Position, now: Milliseconds) throws(WireError) {
        var reader = WireReader(record.span.bytes)
        guestCount = try reader.guestNumber()
        creatorKey = try reader.fixed()
        rematchAt = try reader.time().map { now + $0 }
        for seat in Seat.all {
            guard let guest = position.seats[seat.index]?.guest else { continue }
            self[seat] = try Attendee(from: &reader, now: now)
            guard self[seat]?.number == guest.number,
                Seating(position).seat(of: guest.number) == seat
            else { throw .badValue }
        }
        for _ in 0..<(try reader.count(max: Seat.all.count)) {
            lapsed.append(
                LapsedSeat(
                    seat: try Seat(from: &reader),
                    name: try reader.text(maxBytes: PlayerText.nameBytesMax),
                    picture: try reader.picture(), attendee: try Attendee(from: &reader, now: now),
                    tokens: SeatTokensIssued(current: try reader.fixed())))
        }
        for _ in 0..<(try reader.count(max: RoomSettings.spectatorsMax)) {
            watchers.add(try Watchers.Watcher(from: &reader), connected: [])
        }
        for _ in 0..<(try reader.count(max: SeatBans.entriesMax)) {
            bans.addRemoved(try reader.fixed())
        }
        for _ in 0..<(try reader.count(max: SeatBans.entriesMax)) {
            bans.addFormerSeat(try Seat(from: &reader), of: try reader.fixed())
        }
        late = try LateSeats(from: &reader, with: &watchers)
        // A clock that contradicts the position would be due forever.
        observe(position, now: now)
    }
}

extension Attendee {
    fileprivate func encode(into writer: inout WireWriter, now: Milliseconds) {
        writer.count(Int(number))
        writer.fixed(key)
        writer.flags([hasOldClient, isReported, needsStateThrough > 0])
        if needsStateThrough > 0 { writer.varint(needsStateThrough) }
        // No rule looks further back, and a constant costs nothing in a compressed copy.
        writer.time(offlineSince.map { min(now - $0, RoomSettings.seatLapsesAfter) })
        writer.time(absentSince.map { now - $0 })
    }

    fileprivate init(from reader: inout WireReader, now: Milliseconds) throws(WireError) {
        number = try reader.guestNumber()
        key = try reader.fixed()
        let flags = try reader.flags(count: 3)
        (hasOldClient, isReported) = (flags[0], flags[1])
        if flags[2] { needsStateThrough = try reader.varint() }
        offlineSince = try reader.time().map { now - $0 }
        absentSince = try reader.time().map { now - $0 }
    }
}

extension Watchers.Watcher {
    fileprivate func encode(into writer: inout WireWriter) {
        inputs.encode(into: &writer)
        writer.fixed(key)
        writer.flags([formerGuest != nil, request != nil])
        if let formerGuest { writer.count(Int(formerGuest)) }
        guard let request else { return }
        writer.text(request.name)
        writer.byte(request.picture)
    }

    fileprivate init(from reader: inout WireReader) throws(WireError) {
        inputs = try SeatSession(from: &reader)
        key = try reader.fixed()
        let has = try reader.flags(count: 2)
        if has[0] { formerGuest = try reader.guestNumber() }
        if has[1] {
            request = (try reader.text(maxBytes: PlayerText.nameBytesMax), try reader.picture())
        }
    }
}
