internal import Calls
internal import Core
internal import Game
internal import Gateway
internal import JSON
internal import PlayerProtocol
internal import RoomMessages
internal import Text
internal import YAML

extension MatchOrder {
    /// Reads the body of a site's request. An unknown member is an error, because a misspelled
    /// `on_absence` would decide who gets a stake.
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
        let body = OrderField(path: "", value: value)
        try body.allow(["seats", "options", "join_within", "on_absence", "watchers", "ref"])
        self.init(
            seats: try Self.seats(body["seats"]), digest: max(1, ShortHash.number(of: canonical)))
        try readOptions(body["options"])
        let times = Self.joinWithinRange
        joinWithin =
            try body["join_within"].read("a time from 1s to 24h, such as 90 or \"1m30s\"") {
                let text = $0.string ?? $0.description
                return Duration(text: text.contains(where: \.isLetter) ? text : text + "s")
                    .map { Duration.milliseconds($0.wholeMilliseconds) }
                    .flatMap { times.contains($0) ? $0 : nil }
            } ?? joinWithin
        onAbsence = try body["on_absence"].choice() ?? onAbsence
        allowsWatchers = try body["watchers"].flag()
        guard ref.count <= Self.refBytesMax else {
            throw .invalid("ref may have at most \(Self.refBytesMax) bytes, and has \(ref.count)")
        }
        self.ref = body["ref"].value.isNull ? [] : ref
    }

    private static func seats(_ field: OrderField) throws(AdminRefusal) -> [Place] {
        guard let values = field.value.array, HouseRules.playersRange.contains(values.count) else {
            throw field.mustBe("a list of 2 to 4 seats")
        }
        // As bytes, because `==` on strings also equates different forms of a letter.
        var users: Set<[UInt8]> = []
        var seats: [Place] = []
        for (index, value) in values.enumerated() {
            let seat = OrderField(path: "seats[\(index)]", value: value)
            try seat.allow(["user", "bot"])
            let user = try seat["user"].read(
                "a text of 1 to \(SignedUser.textBytesMax) bytes", \.userID)
            switch (user, try seat["bot"].choice() as BotStrength?) {
            case (let user?, nil):
                guard users.insert(Array(user.utf8)).inserted else {
                    throw .invalid("\(seat["user"].path) has another seat already")
                }
                seats.append(.user(user))
            case (nil, let strength?): seats.append(.bot(strength))
            case (nil, nil), (_?, _?): throw seat.mustBe("an object with either user or bot")
            }
        }
        guard !users.isEmpty else { throw .invalid("seats must have at least one user") }
        return seats
    }

    private mutating func readOptions(_ field: OrderField) throws(AdminRefusal) {
        // PHP writes an empty object as `[]`.
        if !field.value.isNull, field.value != [] {
            try field.allow(TableOption.namesOfSites)
        }
        options.houseRules.players = seats.count
        try TableOption.readFromSite(into: &options) { name, range throws(AdminRefusal) in
            try field[name].number(in: range)
        } flag: { name throws(AdminRefusal) in
            try field[name].flag()
        }
        guard options.houseRules.players == seats.count else {
            throw field["players"].mustBe("the number of seats, \(seats.count)")
        }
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

/// A value in an order, with its path for errors. A missing member is null.
private struct OrderField {
    let path: String
    let value: JSONValue

    subscript(key: String) -> OrderField {
        OrderField(path: path.isEmpty ? key : "\(path).\(key)", value: value[key] ?? .null)
    }

    func mustBe(_ expected: String) -> AdminRefusal { .invalid("\(path) must be \(expected)") }

    /// Throws unless the value is an object that has only these members, and none twice.
    func allow(_ keys: [String]) throws(AdminRefusal) {
        guard let members = value.members else { throw mustBe("an object") }
        var seen: Set<String> = []
        for key in members.map(\.key) {
            guard keys.contains(key) else {
                let name = self[String(key.unicodeScalars.prefix(40))].path
                throw .invalid("\(name) is unknown; known are \(keys.joined(separator: ", "))")
            }
            guard seen.insert(key).inserted else { throw .invalid("\(self[key].path) is repeated") }
        }
    }

    /// Returns nil for null, and throws if `convert` returns nil for another value.
    func read<Value>(_ expected: @autoclosure () -> String, _ convert: (JSONValue) -> Value?)
        throws(AdminRefusal) -> Value?
    {
        guard !value.isNull else { return nil }
        guard let converted = convert(value) else { throw mustBe(expected()) }
        return converted
    }

    func flag() throws(AdminRefusal) -> Bool { try read("true or false", \.bool) ?? false }

    func number(in range: ClosedRange<Int>) throws(AdminRefusal) -> Int? {
        try read("an integer from \(range.lowerBound) to \(range.upperBound)") { value in
            value.double.flatMap { Int(exactly: $0) }.flatMap { range.contains($0) ? $0 : nil }
        }
    }

    func choice<Value: RawRepresentable<String> & CaseIterable>() throws(AdminRefusal)
        -> Value?
    {
        try read("one of " + Value.allCases.map(\.rawValue).joined(separator: ", ")) {
            $0.string.flatMap(Value.init(rawValue:))
        }
    }
}
