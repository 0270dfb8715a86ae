internal import Calls
internal import Core
internal import Game
internal import Gateway
internal import JSON
internal import PlayerProtocol
internal import RoomMessages
internal import Text

extension MatchOrder {
    /// Reads the body of a site's request.
    init(json bytes: [UInt8]) throws(AdminRefusal) {
        let json: [UInt8]
        do { json = try TextDecoder.decode(bytes) } catch {
            throw .invalid("the body: \(error.sentence)")
        }
        let value: JSONValue
        let ref: [UInt8]
        let canonical: [UInt8]
        do throws(JSONError) {
            value = try JSONValue.parse(json)
            var scanner = try JSONScanner(json.span.bytes)
            ref = try Self.ref(in: scanner)
            canonical = try Self.canonicalText(&scanner)
        } catch { throw .invalid("the body: \(error.explained(in: json).sentence)") }
        self.init(seats: [], digest: max(1, ShortHash.number(of: canonical)))
        do { try read(SiteField(path: "", value: value)) } catch { throw .invalid(error.text) }
        guard ref.count <= Self.refBytesMax else {
            throw .invalid("ref may have at most \(Self.refBytesMax) bytes, and has \(ref.count)")
        }
        self.ref = value["ref"]?.isNull == false ? ref : []
    }

    private mutating func read(_ body: SiteField) throws(SiteField.Fault) {
        try body.allow(["seats", "join_within", "ref"] + SiteField.sharedNames)
        seats = try Self.seats(body["seats"])
        options.houseRules.players = seats.count
        try body.readOptions(into: &options)
        guard options.houseRules.players == seats.count else {
            throw body["options"]["players"].mustBe("the number of seats, \(seats.count)")
        }
        joinWithin =
            try body["join_within"].time(in: Self.joinWithinRange, "1s to 24h") ?? joinWithin
        onAbsence = try body["on_absence"].choice() ?? onAbsence
        allowsWatchers = try body["watchers"].flag() ?? false
        terms = try body.terms(with: options)
    }

    private static func seats(_ field: SiteField) throws(SiteField.Fault) -> [Place] {
        guard let values = field.value.array, HouseRules.playersRange.contains(values.count) else {
            throw field.mustBe("a list of 2 to 4 seats")
        }
        // As bytes, because `==` on strings also equates different forms of a letter.
        var users: Set<[UInt8]> = []
        var seats: [Place] = []
        for (index, value) in values.enumerated() {
            let seat = SiteField(path: "seats[\(index)]", value: value)
            try seat.allow(["user", "bot"])
            switch (try seat["user"].userID(), try seat["bot"].choice() as BotStrength?) {
            case (let user?, nil):
                guard users.insert(Array(user.utf8)).inserted else {
                    throw SiteField.Fault("\(seat["user"].path) has another seat already")
                }
                seats.append(.user(user))
            case (nil, let strength?): seats.append(.bot(strength))
            case (nil, nil), (_?, _?): throw seat.mustBe("an object with either user or bot")
            }
        }
        guard !users.isEmpty else { throw SiteField.Fault("seats must have at least one user") }
        return seats
    }

    private static func ref(in body: borrowing JSONScanner) throws(JSONError) -> [UInt8] {
        var scanner = copy body
        try scanner.enterObject()
        while scanner.nextMember() {
            if scanner.key(is: "ref") { return scanner.compactText() }
        }
        return []
    }

    /// The next value without white space, with sorted keys and one spelling of each string.
    /// The store has the hash of this text, so it must never change.
    @_lifetime(scanner: copy scanner)
    private static func canonicalText(_ scanner: inout JSONScanner) throws(JSONError) -> [UInt8] {
        var parts: [[UInt8]] = []
        switch scanner.kind {
        case .object:
            try scanner.enterObject()
            while scanner.nextMember() {
                let key = JSONValue.string(scanner.key()).bytes
                parts.append(key + ":".utf8 + (try canonicalText(&scanner)))
            }
            parts.sort { $0.lexicographicallyPrecedes($1) }
            return Array("{".utf8) + parts.joined(separator: ",".utf8) + "}".utf8
        case .array:
            try scanner.enterArray()
            while scanner.nextElement() { parts.append(try canonicalText(&scanner)) }
            return Array("[".utf8) + parts.joined(separator: ",".utf8) + "]".utf8
        case .string: return JSONValue.string(try scanner.string()).bytes
        case .number, .bool, .null, nil: return scanner.compactText()
        }
    }
}
