internal import Core
internal import Game
internal import RoomMessages

// The record of a room for its successors: the table's snapshot, and the state that a new owner
// needs so that players notice no change.
//
// In order: the `RecordFormat`; the snapshot; four seats (the generation of the tokens, the
// session, its latest input and which earlier ones were refused); the remaining and elapsed times;
// a byte with a bit for each player who `awaitsBots`, one for `wasBarelyPlayed` and three for
// `Restoration`; the `PeopleRecord`; the `RecordParts`. Only the parts can grow. The record of a
// `ConvertedRoom` has no `PeopleRecord`, and may end before the byte.
extension Room {
    private static let barelyPlayedBit: UInt8 = 0x10
    private static let restoredBit: UInt8 = 0x20
    private static let dealtAnewBit: UInt8 = 0x40
    private static let heldBit: UInt8 = 0x80

    /// - Parameter now: the present time on the clock that the room uses.
    func record(at now: Instant, parts: RecordParts = .current) -> [UInt8] {
        var writer = WireWriter(reserving: 640)
        writer.byte(parts.format.rawValue)
        writer.bytes(state.table.snapshot(at: now.tableTime))
        var bits = expiry.wasBarelyPlayed ? Self.barelyPlayedBit : 0
        if state.restoration.wasRestored {
            bits |= Self.restoredBit
            if state.restoration.isDealtAnew { bits |= Self.dealtAnewBit }
            if state.restoration.heldUntil != nil { bits |= Self.heldBit }
        }
        for seat in Seat.all {
            let place = state.players.places[seat.index]
            let generation = TokenIssuer.generation(
                serial: place.tokens.serial, of: state.position.number(on: seat))
            writer.varint(UInt64(generation))
            writer.byte(place.inputs == nil ? 0 : 1)
            place.inputs?.encode(into: &writer)
            if place.player?.awaitsBots == true { bits |= 1 << seat.rawValue }
        }
        writer.time(bots.fillAt.map { $0 - now })
        writer.time(expiry.overSince.map { now - $0 })
        writer.time(expiry.desertedSince.map { now - $0 })
        let hasParts = parts.areNeeded(by: state)
        writer.byte(bits)
        PeopleRecord.encode(state, into: &writer, now: now, isLast: !hasParts)
        if hasParts { parts.encode(state, into: &writer, now: now) }
        return writer.bytes
    }

    /// Restores a room from its record. It has no connections yet and awaits its online players.
    ///
    /// - Parameter revision: the revision of the record.
    init(
        record: [UInt8], revision: UInt64, settings: RoomSettings, now: Instant,
        parts: RecordParts = .current
    ) throws(SnapshotError) {
        var parts = parts
        var reader = WireReader(record.span.bytes)
        let snapshot: [UInt8]
        do throws(WireError) {
            guard let format = RecordFormat(rawValue: try reader.byte()) else { throw .badValue }
            parts.format = format
            snapshot = try reader.bytes(max: Table.snapshotBytesMax)
        } catch { throw .wire(error) }
        let table = try Table(snapshot: snapshot, at: now.tableTime)
        do throws(WireError) {
            try self.init(
                table, parts, from: &reader, revision: revision, settings: settings, now: now)
        } catch { throw .wire(error) }
    }

    private init(
        _ table: Table, _ parts: RecordParts, from reader: inout WireReader, revision: UInt64,
        settings: RoomSettings, now: Instant
    ) throws(WireError) {
        var places = InlineArray<4, Players.Place>(repeating: Players.Place())
        for index in places.indices {
            guard let generation = UInt32(exactly: try reader.varint()) else { throw .badValue }
            places[index].tokens = ValidTokens(serial: TokenIssuer.serial(in: generation))
            if try reader.byte() == 1 { places[index].inputs = try InputLog(from: &reader) }
            // `PeopleRecord` replaces this player, if there is one.
            guard table.position.seats[index]?.isBot == false else { continue }
            places[index].player = Player(key: places[index].inputs?.session.rawValue ?? 0)
        }
        let bots = Bots(settings, fillAt: try reader.time().map { now + $0 })
        var overSince = try reader.time().map { now - $0 }
        let desertedSince = try reader.time().map { now - $0 }
        let bits = reader.remaining > 0 ? try reader.byte() : 0
        var state: RoomState
        if table.position.company != nil {
            state = try PeopleRecord.decode(from: &reader, table: table, places: places, now: now)
        } else {
            state = RoomState(try ConvertedRoom.table(from: table), now: now)
            state.players = ConvertedRoom.players(from: places)
            // A rematch may follow now.
            overSince = nil
        }
        state.audience = Audience(revision: revision)
        try parts.decode(from: &reader, into: &state)
        let occupancy = Occupancy(now: now) { seat in
            [desertedSince, state.players[seat]?.offlineSince].compactMap { $0 }.min()
        }
        // A clock that contradicts the position would be due forever.
        state.updateClocks()
        state.restoration.tokensValidUntil =
            now + Duration.seconds(RoomSettings.tokenLifetimeSeconds)
        state.restoration.wasRestored = bits & Self.restoredBit != 0
        state.restoration.isDealtAnew = bits & Self.dealtAnewBit != 0
        state.restoration.heldUntil = bits & Self.heldBit != 0 ? now + Restoration.holdMax : nil
        for seat in Seat.all where state.players[seat] != nil {
            state.players[seat]?.awaitsBots = bits >> seat.rawValue & 1 == 1
            guard let session = places[seat.index].inputs?.session,
                state.players[seat]?.offlineSince == nil
            else { continue }
            state.audience.beginAwaiting(session, now: now)
        }
        let expiry = RoomExpiry(
            desertedSince: desertedSince, wasBarelyPlayed: bits & Self.barelyPlayedBit != 0,
            overSince: overSince)
        self.init(state: state, bots: bots, expiry: expiry, occupancy: occupancy)
    }
}

extension InputLog {
    func encode(into writer: inout WireWriter) {
        writer.fixed(session.rawValue)
        writer.varint(lastIndex)
        writer.varint(refusals)
    }

    init(from reader: inout WireReader) throws(WireError) {
        self.init(
            session: SessionID(try reader.fixed()), lastIndex: try reader.varint(),
            refusals: try reader.varint())
    }
}

extension WireWriter {
    /// Writes a duration or nil. A negative duration is written as zero.
    mutating func time(_ time: Duration?) {
        varint(time.map { UInt64(max(0, $0.wholeMilliseconds)) + 1 } ?? 0)
    }
}

extension WireReader {
    @_lifetime(self: copy self)
    mutating func time() throws(WireError) -> Duration? {
        // Longer than any deadline of a room. A wrong time must not make the record unusable.
        let value = min(try varint(), 366 * 86_400_000)
        return value == 0 ? nil : Duration.milliseconds(value - 1)
    }
}
