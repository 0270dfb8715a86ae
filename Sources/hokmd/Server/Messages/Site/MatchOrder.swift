public import Core
public import Game
public import PlayerProtocol

/// A match that a site has ordered. The caller has checked that the seats fit the options, and that
/// they have at least one user and none twice.
public struct MatchOrder: Equatable, Sendable {
    public enum Place: Equatable, Sendable {
        case user(String)
        case bot(BotStrength)

        package var user: String? { if case .user(let user) = self { user } else { nil } }
    }

    /// What happens if a user does not come, leaves, or stays away.
    public enum Absence: String, CaseIterable, Sendable { case bot, forfeit }

    public var seats: [Place]
    /// Only the target, the time for a turn and the house rules count.
    public var options = TableOptions()
    public var joinWithin: Duration = .seconds(60)
    public var onAbsence = Absence.bot
    public var allowsWatchers = false
    /// `write(to:)` leaves these out, since the form that release 0.5.0 stored lacks them.
    package var terms = SiteTerms()
    /// JSON text; empty without one.
    public var ref: [UInt8] = []
    /// Equal for two requests exactly if they order the same; never 0. See `ShortHash`.
    public var digest: UInt64

    public static let idBytesMax = SiteID.bytesMax
    public static let refBytesMax = 1_024
    public static let joinWithinRange = Duration.seconds(1)...Duration.seconds(86_400)

    public init(seats: [Place], digest: UInt64) {
        self.seats = seats
        self.digest = digest
    }

    /// The options of the match's table, which has stand-ins and no host.
    package var tableOptions: TableOptions {
        var table = TableOptions()
        table.target = options.target
        table.turnSeconds = options.turnSeconds
        table.houseRules = options.houseRules
        table.hasStandIn = true
        return table
    }

    package var userSeats: [Seat] { options.seats.filter { seats[$0.index].user != nil } }
}

/// A site's request about one match, for the server that owns `room`.
public struct MatchRequest: Equatable, Sendable {
    public enum Action: Equatable, Sendable {
        case get
        case cancel
        case order(MatchOrder)
        /// From a user whose connection has ended with the match.
        case report(Complaint, by: Seat)
    }

    public var id: String
    public var action: Action
    /// Replace it if the answer is `elsewhere`.
    public var room: RoomCode

    /// - Parameter lineage: the lineage of the caller's view.
    public init(id: String, _ action: Action, lineage: UInt64) {
        // The ID of a match that was not ordered begins with its room.
        let named = id.hasPrefix("~") ? RoomCode(String(id.dropFirst().prefix { $0 != "-" })) : nil
        self.id = id
        self.action = action
        room = named ?? Self.code(of: id, after: lineage)
    }

    /// The code to try if another room has the present one.
    package var nextCode: RoomCode { Self.code(of: id, after: UInt64(room.number)) }

    private static func code(of id: String, after key: UInt64) -> RoomCode {
        var writer = WireWriter()
        writer.fixed(key)
        writer.text(id)
        var generator = SplitMix64(seed: ShortHash.number(of: writer.bytes))
        return RoomCode.random(using: &generator)
    }
}

/// A server's answer to a `MatchRequest`. The texts are one line for people.
public enum MatchAnswer: Equatable, Sendable {
    /// The match as JSON. It is new, and the store has its order.
    case created([UInt8])
    /// The match as JSON.
    case found([UInt8])
    /// The ID has another order, or the match that was to be cancelled has another result.
    case conflict(String)
    case notFound
    /// Repeat the request at once with this code.
    case elsewhere(RoomCode)
    /// Repeat the request soon, with the owner in the newest view.
    case unavailable(String)
    /// Repeating the request soon does not help: the server is full, or no node can store orders.
    case refused(String)
}

// MARK: Encoding, for links, records and the store

extension MatchOrder {
    package func write(to writer: inout WireWriter) {
        options.encodeWhole(into: &writer)
        for place in seats {
            switch place {
            case .user(let user):
                writer.byte(0)
                writer.text(user)
            case .bot(let strength):
                writer.byte(1)
                writer.text(strength.rawValue)
            }
        }
        writer.count(Int(joinWithin.wholeMilliseconds))
        writer.flags([onAbsence == .forfeit, allowsWatchers])
        writer.bytes(ref)
        writer.fixed(digest)
    }

    @_lifetime(reader: copy reader)
    package init(from reader: inout WireReader) throws(WireError) {
        options = try TableOptions(whole: &reader)
        seats = []
        for _ in options.seats {
            let isBot = try reader.flags(count: 1)[0]
            let text = try reader.user()
            guard let place = isBot ? BotStrength(rawValue: text).map(Place.bot) : .user(text)
            else { throw .badValue }
            seats.append(place)
        }
        joinWithin = Duration.milliseconds(
            try reader.count(max: Int(Self.joinWithinRange.upperBound.wholeMilliseconds)))
        let flags = try reader.flags(count: 2)
        onAbsence = flags[0] ? .forfeit : .bot
        allowsWatchers = flags[1]
        ref = try reader.bytes(max: Self.refBytesMax)
        digest = try reader.fixed()
    }
}

extension MatchRequest {
    public func encode() -> [UInt8] {
        var writer = WireWriter()
        writer.text(id)
        writer.fixed(room.number)
        switch action {
        case .get: writer.byte(0)
        case .cancel: writer.byte(1)
        case .order(let order):
            writer.byte(2)
            order.write(to: &writer)
            order.terms.writeUntagged(to: &writer)
            if order.terms != order.terms.untagged { order.terms.write(to: &writer) }
        case .report(let complaint, let seat):
            writer.byte(3)
            complaint.encode(into: &writer)
            writer.byte(seat.rawValue)
        }
        return writer.bytes
    }

    public init(decoding bytes: RawSpan) throws(WireError) {
        var reader = WireReader(bytes)
        id = try reader.text(maxBytes: MatchOrder.idBytesMax)
        room = try RoomCode(from: &reader)
        let kind = try reader.count(max: 3)
        action = kind == 1 ? .cancel : .get
        if kind == 3 { action = .report(try Complaint(from: &reader), by: try Seat(from: &reader)) }
        guard kind == 2 else { return }
        var order = try MatchOrder(from: &reader)
        if reader.remaining > 0 { order.terms = try SiteTerms(untagged: &reader) }
        if reader.remaining > 0 { order.terms = try SiteTerms(from: &reader) }
        action = .order(order)
    }
}

extension MatchAnswer {
    private enum Kind: UInt8 {
        case created, found, conflict, notFound, elsewhere, unavailable, refused
    }

    public func encode() -> [UInt8] {
        let (kind, content): (Kind, [UInt8]) =
            switch self {
            case .created(let json): (.created, json)
            case .found(let json): (.found, json)
            case .conflict(let reason): (.conflict, Array(reason.utf8))
            case .notFound: (.notFound, [])
            case .elsewhere(let room): (.elsewhere, room.ascii)
            case .unavailable(let reason): (.unavailable, Array(reason.utf8))
            case .refused(let reason): (.refused, Array(reason.utf8))
            }
        return [kind.rawValue] + content
    }

    public init(decoding bytes: RawSpan) throws(WireError) {
        var reader = WireReader(bytes)
        guard let kind = Kind(rawValue: try reader.byte()) else { throw .badValue }
        let content = try reader.take(reader.remaining)
        var text: String { String(decoding: content, as: UTF8.self) }
        switch kind {
        case .created: self = .created(content)
        case .found: self = .found(content)
        case .conflict: self = .conflict(text)
        case .notFound: self = .notFound
        case .elsewhere:
            guard let room = RoomCode(text) else { throw .badValue }
            self = .elsewhere(room)
        case .unavailable: self = .unavailable(text)
        case .refused: self = .refused(text)
        }
    }
}

extension WireReader {
    @_lifetime(self: copy self)
    package mutating func user() throws(WireError) -> String {
        try text(maxBytes: SignedUser.textBytesMax)
    }
}
