internal import Core
internal import Game
internal import RoomMessages

/// The `SiteState` in a room's record.
enum SiteRecord: RecordPart {
    static let tag: UInt8 = 0x51
    /// Each seat, each lapsed seat, each spectator, and one who was refused.
    private static let usersMax = 2 * Seat.all.count + RoomSettings.spectatorsMax + 1

    /// What `SiteState.clock` counts. Only release 0.3.0 wrote `forfeit`.
    private enum Countdown: UInt8 { case join, forfeit, abandon }

    static func isNeeded(by room: borrowing RoomState) -> Bool { room.site != nil }

    static func encode(
        _ room: borrowing RoomState, into writer: inout WireWriter, now: Instant
    ) {
        guard let site = room.site else { return }
        let placed = site.placed
        let pool = site.pool
        // For a pool's match, `StakeRecord` stores the countdown.
        let countdown = placed == nil ? nil : site.clock.end
        writer.flags([placed != nil, pool != nil, site.sheet != nil, countdown != nil])
        placed?.encode(into: &writer)
        if let pool { writer.text(pool) }
        writer.count(site.users.count)
        for user in site.users {
            writer.text(user.id)
            // A record without a `PeopleRecord` has no other key of this player.
            writer.count(room.players.seats { $0.key == user.key }.first?.index ?? Seat.all.count)
        }
        site.sheet?.encode(into: &writer)
        if let countdown {
            writer.byte((room.position.isWaiting ? Countdown.join : .abandon).rawValue)
            writer.time(countdown - now)
        }
        writer.choice(site.closing)
        writer.count(site.unstored.count)
        for (event, _) in site.unstored { event.encode(into: &writer) }
    }

    /// The events count as part of the next revision, which is the first that the new owner commits.
    static func decode(from reader: inout WireReader, into room: inout RoomState) throws(WireError)
    {
        var site = SiteState()
        let has = try reader.flags(count: 4)
        if has[0] { site.origin = .order(try PlacedOrder(from: &reader)) }
        if has[1] { site.origin = .matchmaker(pool: try reader.user()) }
        for _ in 0..<(try reader.count(max: usersMax)) {
            let user = SiteState.User(try reader.user(), in: room)
            site.users.append(user)
            if let seat = Seat(try reader.count(max: Seat.all.count)) {
                room.players[seat]?.key = user.key
            }
        }
        if has[2] { site.sheet = try MatchSheet(from: &reader) }
        if has[3] {
            guard has[0], let kind = Countdown(rawValue: try reader.byte()),
                let left = try reader.time()
            else { throw .badValue }
            if kind != .forfeit { site.clock.end = room.now + left }
        }
        site.closing = try reader.choice()
        for _ in 0..<(try reader.count(max: reader.remaining)) {
            site.unstored.append((try SiteEvent(from: &reader), room.audience.revision + 1))
        }
        let counts = [site.sheet?.places.count, site.placed?.order.seats.count]
        guard counts.allSatisfy({ $0 == nil || $0 == room.position.seatCount }),
            site.placed == nil || room.options.hasStandIn
        else { throw .badValue }
        room.site = site
    }
}

extension PlacedOrder {
    func encode(into writer: inout WireWriter) {
        writer.text(id)
        order.write(to: &writer)
        writer.fixed(instance, lineage)
        writer.varint(time)
        writer.varint(view)
    }

    @_lifetime(reader: copy reader)
    init(from reader: inout WireReader) throws(WireError) {
        id = try reader.text(maxBytes: MatchOrder.idBytesMax)
        order = try MatchOrder(from: &reader)
        instance = try reader.fixed()
        lineage = try reader.fixed()
        time = try reader.seconds()
        view = try reader.varint()
    }
}

extension SiteEvent {
    private enum Kind: UInt8 { case ordered, started, ended, reported }

    /// These bytes are also the fingerprint of a result, so a later release must keep them.
    func encode(into writer: inout WireWriter) {
        switch self {
        case .ordered: writer.byte(Kind.ordered.rawValue)
        case .started(let sheet, let time):
            writer.byte(Kind.started.rawValue)
            sheet.encode(into: &writer)
            writer.varint(time)
        case .ended(let sheet, let ending):
            writer.byte(Kind.ended.rawValue)
            sheet.encode(into: &writer)
            writer.choice(ending.reason)
            writer.result(winner: ending.winner, score: ending.score)
            writer.varint(ending.time)
        case .reported(let person, let revision, let time, _):
            writer.byte(Kind.reported.rawValue)
            writer.person(person)
            writer.varint(revision)
            writer.varint(time)
        }
    }

    @_lifetime(reader: copy reader)
    fileprivate init(from reader: inout WireReader) throws(WireError) {
        guard let kind = Kind(rawValue: try reader.byte()) else { throw .badValue }
        switch kind {
        case .ordered: self = .ordered
        case .started: self = .started(try MatchSheet(from: &reader), time: try reader.seconds())
        case .ended:
            let sheet = try MatchSheet(from: &reader)
            guard let reason: MatchEnding.Reason = try reader.choice() else { throw .badValue }
            let (winner, score) = try reader.result()
            self = .ended(
                sheet,
                MatchEnding(
                    reason: reason, winner: winner, score: score, time: try reader.seconds()))
        case .reported:
            guard let person = try reader.person() else { throw .badValue }
            self = .reported(person, revision: try reader.varint(), time: try reader.seconds())
        }
    }
}

extension MatchSheet {
    fileprivate func encode(into writer: inout WireWriter) {
        writer.count(match)
        writer.count(places.count)
        for place in places {
            writer.person(place.person)
            writer.person(place.replacedBy)
            writer.count(place.botMoves)
            writer.byte(place.isAbsent ? 1 : 0)
        }
        writer.count(hands.count)
        for hand in hands {
            writer.count(hand.number)
            writer.byte(
                hand.hakem.rawValue | hand.winner.rawValue << 2 | hand.kot.rawValue << 4
                    | UInt8(hand.points) << 6)
        }
    }

    @_lifetime(reader: copy reader)
    fileprivate init(from reader: inout WireReader) throws(WireError) {
        self.init(match: try reader.count(max: Int(Int32.max)), places: [])
        for _ in 0..<(try reader.count(max: Seat.all.count)) {
            places.append(
                Place(
                    person: try reader.person(), replacedBy: try reader.person(),
                    botMoves: try reader.count(max: Int(Int32.max)),
                    isAbsent: try reader.flags(count: 1)[0]))
        }
        guard places.count >= 2 else { throw .badValue }
        for _ in 0..<(try reader.count(max: Int(UInt8.max))) {
            let number = try reader.count(max: Int(Int32.max))
            let packed = try reader.byte()
            guard let winner = Team(rawValue: packed >> 2 & 3),
                let kot = Kot(rawValue: packed >> 4 & 3)
            else { throw .badValue }
            hands.append(
                HandScore(
                    number: number, hakem: Seat.all[Int(packed & 3)], winner: winner, kot: kot,
                    points: Int(packed >> 6)))
        }
    }
}

extension WireWriter {
    mutating func person(_ person: MatchSheet.Person?) {
        byte((person?.user == nil ? 0 : 1) | (person?.name == nil ? 0 : 2))
        if let user = person?.user { text(user) }
        if let name = person?.name { text(name) }
    }

    /// Writes the number of a case from 1, or 0.
    mutating func choice<Value: CaseIterable & Equatable>(_ value: Value?)
    where Value.AllCases == [Value] {
        count(value.flatMap(Value.allCases.firstIndex).map { $0 + 1 } ?? 0)
    }

    mutating func result(winner: Team?, score: [Int]) {
        count(winner.map { $0.index + 1 } ?? 0)
        bytes(score.map { UInt8(clamping: $0) })
    }
}

extension WireReader {
    @_lifetime(self: copy self)
    mutating func person() throws(WireError) -> MatchSheet.Person? {
        let has = try flags(count: 2)
        guard has[0] || has[1] else { return nil }
        return MatchSheet.Person(
            user: has[0] ? try user() : nil,
            name: has[1] ? try text(maxBytes: PlayerText.nameBytesMax) : nil)
    }

    @_lifetime(self: copy self)
    mutating func choice<Value: CaseIterable>() throws(WireError) -> Value?
    where Value.AllCases == [Value] {
        let number = try count(max: Value.allCases.count)
        return number == 0 ? nil : Value.allCases[number - 1]
    }

    @_lifetime(self: copy self)
    mutating func result() throws(WireError) -> (winner: Team?, score: [Int]) {
        (Team(rawValue: try byte() &- 1), try bytes(max: 3).map(Int.init))
    }
}
