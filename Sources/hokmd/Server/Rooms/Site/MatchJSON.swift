internal import Core
internal import Game
internal import JSON
internal import RoomMessages
public import StoreMessages

/// What the site gets to read about a match. These objects are written by hand, because `ref` must
/// return byte for byte.
public enum MatchJSON {
    private struct SeatJSON: Encodable {
        let seat: Int
        let team: Int
        let user: String?
        let name: String?
        let entry: String?
        let bot: Bool
        let botMoves: Int
        let absent: Bool
        let forfeited: Bool
        let replacedBy: MatchSheet.Person?
    }

    private struct HandJSON: Encodable {
        let hand: Int
        let hakem: Int
        let winner: Int
        let kot: String
        let points: Int
        let commitment: String
        let seed: String
    }

    private struct ReportJSON: Encodable {
        let room: String
        let user: String?
        let name: String?
        let reporter: MatchSheet.Person?
        let match: String?
        let reason: String?
        let chat: [ChatJSON]
    }

    private struct ChatJSON: Encodable {
        let seat: Int
        let user: String?
        let name: String?
        let text: String
    }

    /// The lines in a report.
    private static let chatMax = 20

    /// The match of a result.
    public static func ended(_ result: SiteEntry) -> [UInt8] {
        object(
            id: result.key, room: result.room.map(RoomCode.init), state: "ended", ref: result.ref
        ) {
            $0.key("result")
            $0.raw(result.data)
        }
    }

    /// A match that has no result.
    static func open(_ room: borrowing RoomState, rest: (inout JSONWriter) -> Void = { _ in })
        -> [UInt8]
    {
        let pool = pool(of: room.matchNumber, in: room)
        let seats = seats(places(of: room), in: room.matchNumber, room)
        let ref = room.site?.placed?.order.ref ?? []
        let score = room.table.playedScore
        return object(id: id(of: room), room: room.code, state: state(of: room), ref: ref) {
            $0.member("pool", encoding: pool)
            $0.member("seats", encoding: seats)
            $0.member("score", encoding: score)
            $0.key("result")
            $0.null()
            rest(&$0)
        }
    }

    /// The data of a pool's order.
    private static func order(ofPoolIn room: borrowing RoomState) -> [UInt8] {
        let entries = room.site?.entries ?? []
        return open(room) { writer in
            writer.key(text: SiteEntry.issueTimesField)
            writer.beginObject()
            for entry in entries {
                writer.key(text: entry.id)
                writer.raw(entry.issuedAt.encodedJSON)
            }
            writer.endObject()
        }
    }

    /// The ID of a match in this room; by default the ID of the present match.
    static func id(of room: borrowing RoomState, match: Int? = nil) -> String {
        room.site?.placed?.id ?? "~" + origin(match ?? room.matchNumber, in: room)
    }

    /// The room of a match without an order, which its ID names.
    static func room(ofMatch id: String) -> RoomCode? {
        RoomCode(String(id.dropFirst().prefix { $0 != "-" }))
    }

    static func state(of room: borrowing RoomState) -> String {
        room.site?.closing != nil ? "ended" : room.position.isWaiting ? "waiting" : "playing"
    }

    static func places(of room: borrowing RoomState) -> [MatchSheet.Place] {
        if let sheet = room.site?.sheet { return sheet.places }
        return room.options.seats.map { seat in
            // A user who leaves while the store uses the entry is in the match all the same.
            let payer = entry(on: seat, in: room.matchNumber, room).map {
                MatchSheet.Person(user: $0.user)
            }
            return MatchSheet.Place(person: room.person(on: seat) ?? payer)
        }
    }

    private static func entry(on seat: Seat, in match: Int, _ room: borrowing RoomState)
        -> SiteState.Entry?
    {
        match == 1 ? room.site?.entries.first { $0.seat == seat } : nil
    }

    /// Reads the order of a pool's table, for the result of a room that is lost.
    static func order(ofPool stored: SiteEntry) -> (PlacedOrder, [SiteState.Entry])? {
        guard let seats = try? JSONValue.parse(stored.data)["seats"]?.array else { return nil }
        // Any digest gives the result a stake.
        var order = MatchOrder(
            seats: seats.map { $0["user"]?.string.map(MatchOrder.Place.user) ?? .bot(.normal) },
            digest: 1)
        order.options.houseRules.players = seats.count
        let placed = PlacedOrder(
            id: stored.key, order: order, instance: stored.fingerprint, time: stored.time,
            lineage: 0, view: 0)
        let entries = zip(Seat.all, seats).compactMap { seat, json -> SiteState.Entry? in
            guard let user = json["user"]?.string, let id = json["entry"]?.string else {
                return nil
            }
            return SiteState.Entry(seat: seat, user: user, id: id)
        }
        return (placed, entries)
    }

    /// A lost match ends in another room than it began.
    private static func origin(_ match: Int, in room: borrowing RoomState) -> String {
        "\(room.code)-\(String(room.site?.placed?.instance ?? room.instance, radix: 16))-\(match)"
    }

    /// The matchmaker has formed only the first match of a table.
    static func pool(of match: Int, in room: borrowing RoomState) -> String? {
        match == 1 ? room.site?.pool : nil
    }

    static func isCancelled(_ result: SiteEntry) -> Bool {
        let data = try? JSONValue.parse(result.data)
        return data?["reason"]?.string == MatchEnding.Reason.cancelled.rawValue
    }

    /// The store's entry for an event of a room.
    static func entry(for event: SiteEvent, in room: borrowing RoomState) -> SiteEntry {
        let placed = room.site?.placed
        let code = room.code
        let ref = placed?.order.ref ?? []
        func origin(_ match: Int) -> String { Self.origin(match, in: room) }
        func id(_ match: Int) -> String { Self.id(of: room, match: match) }
        func entry(_ type: WebhookEvent?, match: Int, fingerprint: UInt64, data: [UInt8])
            -> SiteEntry
        {
            SiteEntry(
                key: id(match), event: type,
                webhookID: SiteEntry.webhookID(.matchEnded, origin: origin(match)), room: code.id,
                digest: placed?.order.digest ?? 0, fingerprint: fingerprint, time: room.wallClock,
                ref: ref, data: data)
        }
        var bytes = WireWriter()
        switch event {
        case .ordered:
            placed?.encode(into: &bytes)
            return entry(
                nil, match: 1, fingerprint: room.instance,
                data: placed == nil ? order(ofPoolIn: room) : bytes.bytes)
        case .started(let sheet, let time):
            let data = object(id: id(sheet.match), room: code, ref: ref) { writer in
                writer.member("pool", encoding: pool(of: sheet.match, in: room))
                writer.member("seats", encoding: seats(sheet.places, in: sheet.match, room))
            }
            return SiteEntry(.matchStarted, origin: origin(sheet.match), time: time, data: data)
        case .ended(let sheet, let ending):
            let identity =
                room.position.company?.playing(match: sheet.match).identity ?? room.table.identity
            var data = object(id: id(sheet.match), room: code, ref: ref) { writer in
                writer.member("pool", encoding: pool(of: sheet.match, in: room))
                writer.member("reason", encoding: ending.reason.rawValue)
                writer.member("winner", encoding: ending.winner?.index)
                writer.member("score", encoding: ending.score)
                let time = ending.reason == .lost ? nil : RFC3339.text(seconds: ending.time)
                writer.member("ended_at", encoding: time)
                writer.member("seats", encoding: seats(sheet.places, in: sheet.match, room))
                writer.member("hands", encoding: hands(of: sheet, identity))
            }
            let journal = ending.reason == .lost ? nil : sheet.journal
            let body = journal.flatMap {
                MatchRecord.body(of: $0, listed: sheet.hands.map(\.number), identity)
            }
            let fields = try? JSONValue.parse(data, depthMax: MatchRecord.depthMax)
            let record = body.flatMap { body in fields.map { MatchRecord.text(body, in: $0) } }
            data.insert(
                contentsOf: Array(#","record":"#.utf8) + record.encodedJSON, at: data.count - 1)
            event.encode(into: &bytes)
            var result = entry(
                .matchEnded, match: sheet.match, fingerprint: ShortHash.number(of: bytes.bytes),
                data: data)
            result.timestamp = ending.time
            return result
        case .reported(let person, let revision, let time, let details):
            let data = ReportJSON(
                room: code.description, user: person.user, name: person.name,
                reporter: details.reporter, match: details.match.map(id),
                reason: details.reason?.rawValue, chat: chat(in: room))
            return SiteEntry(
                .playerReported, origin: "\(origin(0))-\(revision)", time: time,
                data: data.encodedJSON)
        }
    }

    private static func object(
        id: String, room: RoomCode?, state: String? = nil, ref: [UInt8],
        rest: (inout JSONWriter) -> Void
    ) -> [UInt8] {
        var writer = JSONWriter(reserving: 512)
        writer.beginObject()
        writer.member("id", encoding: id)
        writer.member("room", encoding: room?.description)
        if let state { writer.member("state", encoding: state) }
        writer.key("ref")
        if ref.isEmpty { writer.null() } else { writer.raw(ref) }
        rest(&writer)
        writer.endObject()
        return writer.bytes
    }

    /// The latest lines of the table's history, which has the present hand and the one before. A line
    /// whose author the room has forgotten is left out, because no erasure would find it.
    private static func chat(in room: borrowing RoomState) -> [ChatJSON] {
        let players = room.knownPlayers
        var lines: [ChatJSON] = []
        for commit in room.table.commits(after: room.table.history.baseVersion) ?? [] {
            for case .said(let seat, let text) in commit.events {
                let player = players.last { commit.seating.after.seat(of: $0.number) == seat }
                guard let author = player?.person else { continue }
                lines.append(
                    ChatJSON(seat: seat.index, user: author.user, name: author.name, text: text))
            }
        }
        return Array(lines.suffix(chatMax))
    }

    private static func seats(
        _ places: [MatchSheet.Place], in match: Int, _ room: borrowing RoomState
    ) -> [SeatJSON] {
        let variant = Variant(HouseRules(players: places.count))
        return zip(variant.seats, places).map { seat, place in
            SeatJSON(
                seat: seat.index, team: variant.team(of: seat).index, user: place.person?.user,
                name: place.person?.name,
                entry: place.person == nil ? nil : entry(on: seat, in: match, room)?.id,
                bot: place.person == nil, botMoves: place.botMoves,
                absent: place.isAbsent, forfeited: place.hasForfeited, replacedBy: place.replacedBy)
        }
    }

    private static func hands(of sheet: MatchSheet, _ identity: TableIdentity) -> [HandJSON] {
        sheet.hands.map { hand in
            let seed = identity.secret.subkey(hand.number)
            return HandJSON(
                hand: hand.number, hakem: hand.hakem.index, winner: hand.winner.index,
                kot: hand.kot.name, points: hand.points,
                commitment: Hex.encode(
                    Commitment(seed: seed, room: identity.room, hand: hand.number).bytes),
                seed: Hex.encode(seed.bytes))
        }
    }
}
