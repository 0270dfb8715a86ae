internal import Core
internal import JSON
internal import StoreMessages

/// The rows that are computed from changed entries: the index of users, and the columns of the SQL views for the site.
///
/// The node extracts them, because PostgreSQL's JSON functions fail on any document with a `\u0000`. Each value is
/// checked for its column's type, so that no event can make a commit fail.
struct DerivedRows {
    private var oldMatches: [String] = []
    private var matches: [JSONValue] = []
    private var seats: [JSONValue] = []
    private var oldMentions: [JSONValue] = []
    private var mentions: [JSONValue] = []

    private static let fields = ["room", "pool", "reason", "winner", "score", "ended_at", "seats"]

    var arguments: [PostgresValue] {
        [.array(oldMatches)]
            + [matches, seats, oldMentions, mentions].map {
                .json($0.isEmpty ? nil : JSONValue.array($0).bytes)
            }
    }

    mutating func replace(_ former: SiteEntry?, by new: SiteEntry?) {
        guard (former?.event, former?.time, former?.data) != (new?.event, new?.time, new?.data)
        else { return }
        if let former {
            oldMentions += Self.mentions(in: former)
            if former.isResult { oldMatches.append(former.key) }
        }
        guard let new else { return }
        mentions += Self.mentions(in: new)
        if new.isResult, let fields = Self.fields(of: new.data) { add(fields, of: new) }
    }

    private mutating func add(_ result: JSONValue, of entry: SiteEntry) {
        let id = Self.text(.string(entry.key))
        let winner = Self.integer(result["winner"])
        let end = result["ended_at"]?.string.map { _ in RFC3339.text(seconds: entry.timestamp) }
        matches.append([
            "id": id, "room": Self.text(result["room"]), "pool": Self.text(result["pool"]),
            "reason": Self.text(result["reason"]), "winner": winner,
            "score": .array((result["score"]?.array ?? []).map(Self.integer)),
            "ended_at": end.map(JSONValue.string) ?? .null,
        ])
        for (number, seat) in zip(Int64(0)..., result["seats"]?.array ?? []) {
            let team = Self.integer(seat["team"])
            func flag(_ name: String) -> JSONValue { .bool(seat[name]?.bool ?? false) }
            seats.append([
                "match_id": id, "seat": .int(number), "team": team,
                "user_id": Self.text(seat["user"]), "name": Self.text(seat["name"]),
                "bot": flag("bot"), "bot_moves": Self.integer(seat["bot_moves"]),
                "absent": flag("absent"), "forfeited": flag("forfeited"),
                "won": winner.isNull ? .null : .bool(winner == team),
            ])
        }
    }

    private static func mentions(in entry: SiteEntry) -> [JSONValue] {
        entry.users.map {
            [
                "user_hash": .int(Int64(bitPattern: $0)), "time": .int(Int64(clamping: entry.time)),
                "key": text(.string(entry.key)),
            ]
        }
    }

    /// Nil for a pruned result. It skips the hands, which are most of the text.
    private static func fields(of data: [UInt8]) -> JSONValue? {
        guard var scanner = try? JSONScanner(data.span.bytes, depthMax: 32),
            (try? scanner.enterObject()) != nil
        else { return nil }
        var members: [JSONValue.Member] = []
        while scanner.nextMember() {
            let key = scanner.key()
            if fields.contains(key), let value = try? scanner.part() {
                members.append(.init(key, value))
            }
        }
        return .object(members)
    }

    private static func text(_ value: JSONValue?) -> JSONValue {
        value?.string.map { .string($0.withoutNUL) } ?? .null
    }

    private static func integer(_ value: JSONValue?) -> JSONValue {
        value?.int.map { .int(Int64(Int32(clamping: $0))) } ?? .null
    }
}
