internal import Core
internal import Game
internal import PlayerProtocol

/// The players, spectators and bans in a room's record.
///
/// It ends with a trailer about latecomers, which is left out if it is empty and ends the record.
enum PeopleRecord {
    static func encode(
        _ room: borrowing RoomState, into writer: inout WireWriter, now: Instant, isLast: Bool
    ) {
        writer.count(Int(room.players.latestNumber))
        writer.fixed(room.players.creatorKey)
        writer.time(room.rematchAt.map { $0 - now })
        for seat in Seat.all {
            guard let number = room.position.number(on: seat) else { continue }
            room.players[seat]?.encode(number, into: &writer, now: now)
        }
        writer.count(room.players.lapsed.count)
        for each in room.players.lapsed {
            writer.byte(each.seat.rawValue)
            writer.text(each.name)
            writer.byte(each.picture)
            each.player.encode(each.number, into: &writer, now: now)
            writer.fixed(TokenIssuer.generation(serial: each.tokens.serial, of: each.number))
        }
        writer.count(room.spectators.all.count)
        for spectator in room.spectators.all { spectator.encode(into: &writer) }
        writer.count(room.bans.removed.count)
        for key in room.bans.removed { writer.fixed(key) }
        writer.count(room.bans.formerSeats.count)
        for (key, seat) in room.bans.formerSeats {
            writer.byte(seat.rawValue)
            writer.fixed(key)
        }

        let left = room.bans.leftInThisHand
        let hasLeft = left.indices.contains { left[$0] != nil }
        guard room.spectators.hadLine || hasLeft || !isLast else { return }
        writer.flags([room.spectators.hadLine] + left.indices.map { left[$0] != nil })
        for index in left.indices { if let key = left[index] { writer.fixed(key) } }
        writer.count(room.spectators.latecomers.count)
        for latecomer in room.spectators.latecomers {
            writer.byte(latecomer.seat.rawValue)
            writer.text(latecomer.name)
            writer.count(latecomer.hand)
            writer.flags([latecomer.isAdmitted])
        }
        for request in room.spectators.all.compactMap(\.request) {
            writer.count(request.seat?.index ?? Seat.all.count)
        }
    }

    /// - Parameter places: the seats, as far as the record has described them before.
    static func decode(
        from reader: inout WireReader, table: Table, places: InlineArray<4, Players.Place>,
        now: Instant
    ) throws(WireError) -> RoomState {
        let latestNumber = try reader.guestNumber()
        let creatorKey = try reader.fixed(UInt64.self)
        var room = RoomState(table, rematchAt: try reader.time().map { now + $0 }, now: now)
        var places = places
        for seat in Seat.all where places[seat.index].player != nil {
            let number = try reader.guestNumber()
            guard Seating(room.position).seat(of: number) == seat else { throw .badValue }
            places[seat.index].player = try Player(from: &reader, now: now)
        }
        var lapsed: [Players.Lapsed] = []
        for _ in 0..<(try reader.count(max: Seat.all.count)) {
            let seat = try Seat(from: &reader)
            let name = try reader.name()
            let picture = try reader.picture()
            let number = try reader.guestNumber()
            lapsed.append(
                Players.Lapsed(
                    seat: seat, name: name, number: number, picture: picture,
                    player: try Player(from: &reader, now: now),
                    tokens: ValidTokens(serial: TokenIssuer.serial(in: try reader.fixed()))))
        }
        room.players = Players(
            places: places, lapsed: lapsed, latestNumber: latestNumber, creatorKey: creatorKey)
        var spectators: [Spectators.Spectator] = []
        for _ in 0..<(try reader.count(max: RoomSettings.spectatorsMax)) {
            spectators.append(try Spectators.Spectator(from: &reader))
        }
        var removed: [UInt64] = []
        for _ in 0..<(try reader.count(max: SeatBans.entriesMax)) {
            removed.append(try reader.fixed())
        }
        var formerSeats: [(key: UInt64, seat: Seat)] = []
        for _ in 0..<(try reader.count(max: SeatBans.entriesMax)) {
            let seat = try Seat(from: &reader)
            formerSeats.append((try reader.fixed(), seat))
        }

        var left = InlineArray<4, UInt64?>(repeating: nil)
        var latecomers = [Latecomers.Seated]()
        var hadLine = false
        if reader.remaining > 0 {
            let flags = try reader.flags(count: 1 + Seat.all.count)
            hadLine = flags[0]
            for index in left.indices where flags[1 + index] {
                left[index] = try reader.fixed(UInt64.self)
            }
            for _ in 0..<(try reader.count(max: Seat.all.count)) {
                latecomers.append(
                    Latecomers.Seated(
                        seat: try Seat(from: &reader), name: try reader.name(),
                        hand: try reader.count(max: Int(Int32.max)),
                        isAdmitted: try reader.flags(count: 1)[0]))
            }
            for index in spectators.indices where spectators[index].request != nil {
                spectators[index].request?.seat = Seat(try reader.count(max: Seat.all.count))
            }
        }
        room.spectators = Spectators(all: spectators, latecomers: latecomers, hadLine: hadLine)
        room.bans = SeatBans(removed: removed, formerSeats: formerSeats, leftInThisHand: left)
        return room
    }
}

extension Player {
    fileprivate func encode(
        _ number: PlayerNumber, into writer: inout WireWriter, now: Instant
    ) {
        writer.count(Int(number))
        writer.fixed(key)
        // Only releases up to 0.5.0 set the other flags, and a number follows the last one.
        writer.flags([false, isReported, false])
        // No rule looks further back, and a constant costs nothing in a compressed copy.
        writer.time(offlineSince.map { min(now - $0, RoomSettings.seatLapsesAfter) })
        writer.time(absentSince.map { now - $0 })
    }

    /// Reads what follows the player's number.
    fileprivate init(from reader: inout WireReader, now: Instant) throws(WireError) {
        key = try reader.fixed()
        let flags = try reader.flags(count: 3)
        isReported = flags[1]
        if flags[2] { _ = try reader.varint() }
        offlineSince = try reader.time().map { now - $0 }
        absentSince = try reader.time().map { now - $0 }
    }
}

extension Spectators.Spectator {
    fileprivate func encode(into writer: inout WireWriter) {
        inputs.encode(into: &writer)
        writer.fixed(key)
        writer.flags([formerPlayer != nil, request != nil])
        if let formerPlayer { writer.count(Int(formerPlayer)) }
        guard let request else { return }
        writer.text(request.name)
        writer.byte(request.picture)
    }

    fileprivate init(from reader: inout WireReader) throws(WireError) {
        inputs = try InputLog(from: &reader)
        key = try reader.fixed()
        let has = try reader.flags(count: 2)
        if has[0] { formerPlayer = try reader.guestNumber() }
        guard has[1] else { return }
        request = Spectators.SeatRequest(name: try reader.name(), picture: try reader.picture())
    }
}

extension WireReader {
    @_lifetime(self: copy self)
    fileprivate mutating func name() throws(WireError) -> String {
        try text(maxBytes: PlayerText.nameBytesMax)
    }
}
