internal import Core
internal import Game
internal import JSON
public import Ledger

/// What the site gets to read about a match. These objects are written by hand, because `ref` must
/// return byte for byte.
public enum MatchJSON {
    private struct SeatJSON: Encodable {
        let seat: Int
        let team: Int
        let user: String?
        let name: String?
        let bot: Bool
        let botMoves: Int
        let absent: Bool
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
    }

    /// The match of a result.
    public static func ended(_ result: LedgerEntry) -> [UInt8] {
        object(id: result.key, room: result.room, state: "ended", ref: result.ref) {
            $0.key("result")
            $0.raw(result.data)
        }
    }

    /// An ordered match that has no result.
    static func open(_ placed: PlacedOrder, in room: borrowing RoomState) -> [UInt8] {
        let state = room.position.isWaiting ? "waiting" : "playing"
        return object(id: placed.id, room: room.code, state: state, ref: placed.order.ref) {
            $0.key("result")
            $0.null()
        }
    }

    static func isCancelled(_ result: LedgerEntry) -> Bool {
        let data = try? JSONValue.parse(result.data)
        return data?["reason"]?.string == MatchEnding.Reason.cancelled.rawValue
    }

    /// The ledgers' entry for an event of a room.
    static func entry(for event: SiteEvent, in room: borrowing RoomState) -> LedgerEntry {
        let (placed, code) = (room.site?.placed, room.code)
        let ref = placed?.order.ref ?? []
        // A lost match ends in another room than it began.
        func origin(_ match: Int) -> String {
            "\(code)-\(String(placed?.instance ?? room.instance, radix: 16))-\(match)"
        }
        func id(_ match: Int) -> String { placed?.id ?? "~" + origin(match) }
        func entry(_ type: WebhookEvent?, match: Int, fingerprint: UInt64, data: [UInt8])
            -> LedgerEntry
        {
            LedgerEntry(
                key: id(match), event: type,
                webhookID: LedgerEntry.webhookID(.matchEnded, origin: origin(match)), room: code,
                digest: placed?.order.digest ?? 0, fingerprint: fingerprint, time: room.wallClock,
                ref: ref, data: data)
        }
        var bytes = WireWriter()
        switch event {
        case .ordered:
            placed?.encode(into: &bytes)
            return entry(nil, match: 1, fingerprint: room.instance, data: bytes.bytes)
        case .started(let sheet, let time):
            let data = object(id: id(sheet.match), room: code, ref: ref) { writer in
                writer.member("pool", encoding: room.site?.pool)
                writer.member("seats", encoding: seats(of: sheet))
            }
            return LedgerEntry(.matchStarted, origin: origin(sheet.match), time: time, data: data)
        case .ended(let sheet, let ending):
            let data = object(id: id(sheet.match), room: code, ref: ref) { writer in
                writer.member("pool", encoding: room.site?.pool)
                writer.member("reason", encoding: ending.reason.rawValue)
                writer.member("winner", encoding: ending.winner?.index)
                writer.member("score", encoding: ending.score)
                let time = ending.reason == .lost ? nil : LedgerEntry.text(seconds: ending.time)
                writer.member("ended_at", encoding: time)
                writer.member("seats", encoding: seats(of: sheet))
                writer.member("hands", encoding: hands(of: sheet, at: room.table))
            }
            event.encode(into: &bytes)
            var result = entry(
                .matchEnded, match: sheet.match, fingerprint: ShortHash.number(of: bytes.bytes),
                data: data)
            result.timestamp = ending.time
            return result
        case .reported(let person, let revision, let time):
            let data = ReportJSON(room: code.description, user: person.user, name: person.name)
            return LedgerEntry(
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

    private static func seats(of sheet: MatchSheet) -> [SeatJSON] {
        let variant = Variant(HouseRules(players: sheet.places.count))
        return zip(variant.seats, sheet.places).map { seat, place in
            SeatJSON(
                seat: seat.index, team: variant.team(of: seat).index, user: place.person?.user,
                name: place.person?.name, bot: place.person == nil, botMoves: place.botMoves,
                absent: place.isAbsent, replacedBy: place.replacedBy)
        }
    }

    private static func hands(of sheet: MatchSheet, at table: borrowing Table) -> [HandJSON] {
        let identity =
            table.position.company?.playing(match: sheet.match).identity ?? table.identity
        return sheet.hands.map { hand in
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
