internal import Game
internal import JSON

/// The types of a client's messages. The raw value is the `type` in JSON.
///
/// A new case leads the compiler to every other place that a new message needs. Types are looked
/// up in this order, so the most frequent one is first.
enum ClientMessageKind: String, CaseIterable {
    case play, ping, trump, bots, say, emote, leave, visit
    case create, join, quick, resume, watch
    case noTrump = "no_trump"
    case redeal, discard, draw
    case sit, arrange, remove, options, start, again, back, replay, report, admit
    case concede, claim, strength, share
    case drawPartners = "draw_partners"

    /// Whether the message carries a `ClientProfile`.
    var entersRoom: Bool {
        switch self {
        case .create, .join, .quick, .resume, .watch: true
        case .play, .ping, .trump, .bots, .say, .emote, .leave, .visit, .noTrump, .redeal, .discard,
            .draw, .sit, .arrange, .remove, .options, .start, .again, .back, .replay, .report,
            .admit, .concede, .claim, .strength, .share, .drawPartners:
            false
        }
    }
}

/// The raw fields of a message of any type. `body` checks their values and builds the message.
struct MessageFields {
    private let kind: ClientMessageKind
    private let profile: ClientProfile
    private let readsAuth: Bool
    /// Whether the scanner stands at a member of `options`.
    private var isInOptions = false

    /// A card or suit as `JSONScanner.shortASCII` returns it; 0 if the text is too long for one.
    private var symbol: UInt64?
    private var name, room, token, text, call, card: String?
    private(set) var auth: String?
    private var seat, hand, ply, ticket, person, days: Int?
    private var version: Int64?
    private var keep, isReady, agrees: Bool?
    private var picture: UInt8 = 0
    private var seats: [Int]?
    private(set) var options: TableOptions?

    private static let handRange = 0...Int(Int32.max)
    private static let visitorLengthRange = 16...64
    /// Up to a hundred years.
    private static let daysRange = 0...36_500

    /// Reads the fields that belong to this message type and skips all others.
    init(
        _ scanner: borrowing JSONScanner, of kind: ClientMessageKind, profile: ClientProfile,
        readsAuth: Bool
    ) throws(ClientMessageError) {
        self.kind = kind
        self.profile = profile
        self.readsAuth = readsAuth
        var scanner = copy scanner
        try scanner.enterMessage()
        do throws(JSONError) {
            while scanner.nextMember() {
                if !scanner.null() { try readMember(&scanner) }
            }
        } catch { throw .unreadable((isInOptions ? "options." : "") + scanner.key(), error) }
    }

    private mutating func readMember(_ scanner: inout JSONScanner) throws(JSONError) {
        switch kind {
        case .play:
            if scanner.key(is: "card") { symbol = try scanner.shortASCII() ?? 0 }
            try readMark(&scanner)
        case .trump:
            if scanner.key(is: "suit") { symbol = try scanner.shortASCII() ?? 0 }
        case .noTrump, .redeal, .discard, .draw:
            if scanner.key(is: "call") { call = try scanner.string() }
            if scanner.key(is: "card") { card = try scanner.string() }
            if scanner.key(is: "keep") { keep = try scanner.bool() }
            try readMark(&scanner)
        case .say, .share:
            if scanner.key(is: "text") { text = try scanner.string() }
        case .emote:
            if scanner.key(is: "emote") { text = try scanner.string() }
        case .visit:
            if scanner.key(is: "visitor") { text = try scanner.string() }
            if scanner.key(is: "days") { days = try scanner.int(in: Self.daysRange) }
        case .resume:
            if scanner.key(is: "token") { token = try scanner.string() }
            if scanner.key(is: "version") { version = try scanner.int() }
        case .join where profile.table != nil, .create, .options:
            try readPlace(&scanner)
            if scanner.key(is: "options") { try readOptions(&scanner) }
        case .join, .quick, .watch, .remove: try readPlace(&scanner)
        case .report:
            try readPlace(&scanner)
            if scanner.key(is: "reason") { text = try scanner.string() }
            if scanner.key(is: "person") { person = try scanner.int(in: 0 ... .max) }
            fallthrough
        case .admit:
            if scanner.key(is: "ticket") { ticket = try scanner.int(in: Latecomers.ticketRange) }
        case .sit:
            try readPlace(&scanner)
            if scanner.key(is: "picture") {
                picture = UInt8(try scanner.int(in: Occupant.pictureRange))
            }
        case .arrange:
            guard scanner.key(is: "seats") else { return }
            try scanner.enterArray()
            seats = []
            while scanner.nextElement() { seats?.append(try scanner.int(in: 0...3)) }
        case .again:
            if scanner.key(is: "ready") { isReady = try scanner.bool() }
        case .replay:
            if scanner.key(is: "hand") { hand = try scanner.int(in: Self.handRange) }
        case .concede:
            if scanner.key(is: "agree") { agrees = try scanner.bool() }
        case .strength:
            if scanner.key(is: "bots") { text = try scanner.string() }
        case .ping, .bots, .leave, .start, .back, .claim, .drawPartners: break
        }
    }

    private mutating func readMark(_ scanner: inout JSONScanner) throws(JSONError) {
        if scanner.key(is: "hand") { hand = try scanner.int(in: Self.handRange) }
        if scanner.key(is: "ply") { ply = try scanner.int(in: 0...51) }
    }

    private mutating func readPlace(_ scanner: inout JSONScanner) throws(JSONError) {
        if readsAuth, scanner.key(is: "auth") { auth = try scanner.string() }
        if scanner.key(is: "name") { name = try scanner.string() }
        if scanner.key(is: "room") { room = try scanner.string() }
        if scanner.key(is: "seat") { seat = try scanner.int(in: 0...3) }
    }

    private mutating func readOptions(_ scanner: inout JSONScanner) throws(JSONError) {
        var read = options ?? TableOptions()
        try scanner.enterObject()
        isInOptions = true
        while scanner.nextMember() {
            if !scanner.null() { try TableOption.read(from: &scanner, into: &read) }
        }
        isInOptions = false
        options = read
    }

    /// Builds the message from its fields.
    func body() throws(ClientMessageError) -> PlayerMessage.Body {
        switch kind {
        case .play: .input(.play(try playedCard(), try mark()))
        case .ping: .ping
        case .trump: .input(.trump(try suit()))
        case .bots: .input(.bots)
        case .say: .input(.say(try chat()))
        case .emote: .input(.emote(try emote()))
        case .leave: .input(.leave)
        case .visit: .visit(id: try visitor(), daysSinceLast: days)
        case .create: .create(name: try checkedName(), options ?? TableOptions())
        case .join: .join(try checkedRoom(), name: try checkedName(), namedSeat)
        case .quick: .quick(name: try checkedName())
        case .resume: .resume(token: try required(token, "token"), version: try checkedVersion())
        case .watch: .watch(try checkedRoom())
        case .noTrump: .input(.house(.noTrump(try checkedCall()), try mark()))
        case .redeal: .input(.house(.redeal, try mark()))
        case .discard:
            .input(.house(.discard(try valid(Card(required(card, "card")), .badCard)), try mark()))
        case .draw: .input(.house(.draw(keep: try required(keep, "keep")), try mark()))
        case .sit:
            table(.sit(namedSeat, name: name == nil ? nil : try checkedName(), picture: picture))
        case .arrange: table(.arrange(try order()))
        case .remove: table(.remove(try required(namedSeat, "seat")))
        case .options: table(.options(try required(options, "options")))
        case .start: table(.start)
        case .again: table(.again(isReady: isReady ?? true))
        case .back: table(.back)
        case .replay: table(.replay(hand: try required(hand, "hand")))
        case .report: table(try report())
        case .admit: table(.admit(ticket: try required(ticket, "ticket")))
        case .concede: table(.concede(agrees ?? true))
        case .claim: table(.claim)
        case .strength: table(.strength(try strength()))
        case .share: table(.share(try shared()))
        case .drawPartners: table(.drawPartners)
        }
    }

    private func table(_ request: RoomRequest) -> PlayerMessage.Body { .input(.table(request)) }

    private var namedSeat: Seat? { seat.flatMap { Seat($0) } }

    private func required<Value>(_ field: Value?, _ name: String) throws(ClientMessageError)
        -> Value
    {
        guard let field else { throw .missing(name) }
        return field
    }

    private func valid<Value>(_ value: Value?, _ code: ErrorCode) throws(ClientMessageError)
        -> Value
    {
        guard let value else { throw ClientMessageError(code: code) }
        return value
    }

    private func checkedName() throws(ClientMessageError) -> String {
        if auth != nil { return name.flatMap(PlayerText.checkedName) ?? "" }
        return try valid(PlayerText.checkedName(required(name, "name")), .badName)
    }

    private func checkedRoom() throws(ClientMessageError) -> RoomCode {
        if let table = profile.table { return table.link.code }
        return try valid(RoomCode(required(room, "room")), .badRoom)
    }

    private func checkedVersion() throws(ClientMessageError) -> UInt64 {
        guard let version = UInt64(exactly: try required(version, "version")) else {
            throw .wrong("version", "must not be negative")
        }
        return version
    }

    private func suit() throws(ClientMessageError) -> Suit {
        let symbol = try required(symbol, "suit")
        return try valid(symbol < 0x80 ? Suit(letter: UInt8(symbol)) : nil, .badSuit)
    }

    private func playedCard() throws(ClientMessageError) -> Card {
        let symbol = try required(symbol, "card")
        guard symbol <= 0x7F7F else { throw ClientMessageError(code: .badCard) }
        return try valid(Card(rank: UInt8(symbol & 0xFF), suit: UInt8(symbol >> 8)), .badCard)
    }

    /// `hand` and `ply` identify the turn only together.
    private func mark() throws(ClientMessageError) -> TurnMark? {
        switch (hand, ply) {
        case (let hand?, let ply?): return TurnMark(hand: hand, ply: ply)
        case (nil, nil): return nil
        case (nil, _?): throw .wrong("hand", "is missing: ply needs it")
        case (_?, nil): throw .wrong("ply", "is missing: hand needs it")
        }
    }

    private func checkedCall() throws(ClientMessageError) -> NoTrumpCall {
        guard let known = NoTrumpCall.allCases.first(where: { $0.name == call }) else {
            let names = NoTrumpCall.allCases.map(\.name).joined(separator: ", ")
            throw .wrong("call", "must be one of \(names)")
        }
        return known
    }

    private func strength() throws(ClientMessageError) -> BotStrength {
        guard let known = BotStrength(rawValue: try required(text, "bots")) else {
            let names = BotStrength.allCases.map(\.rawValue).joined(separator: ", ")
            throw .wrong("bots", "must be one of \(names)")
        }
        return known
    }

    private func report() throws(ClientMessageError) -> RoomRequest {
        let target: Complaint.Target =
            if seat == nil, let ticket {
                .spectator(ticket: ticket)
            } else if seat == nil, let person { .person(number: UInt64(person)) } else {
                .seat(try required(namedSeat, "seat"))
            }
        if let text {
            guard let reason = Complaint.Reason(rawValue: text) else {
                let names = Complaint.Reason.allCases.map(\.rawValue).joined(separator: ", ")
                throw .wrong("reason", "must be one of \(names)")
            }
            return .complain(Complaint(about: target, reason: reason))
        }
        return switch target {
        case .seat(let seat): .report(seat)
        case .spectator(let ticket): .reportSpectator(ticket: ticket)
        case .person(let number): .reportPerson(number: number)
        }
    }

    private func order() throws(ClientMessageError) -> SeatOrder {
        guard let order = SeatOrder(try required(seats, "seats")) else {
            throw .wrong("seats", "must have each seat once")
        }
        return order
    }

    private func chat() throws(ClientMessageError) -> String {
        guard let checked = PlayerText.checkedChat(try required(text, "text")) else {
            throw .wrong("text", "must have 1 to 200 characters and no control characters")
        }
        return checked
    }

    private func shared() throws(ClientMessageError) -> String {
        let text = try required(text, "text")
        guard text.utf8.count <= RoomRequest.sharedBytesMax else {
            throw .wrong("text", "may have at most \(RoomRequest.sharedBytesMax) bytes")
        }
        return text
    }

    private func emote() throws(ClientMessageError) -> String {
        guard let checked = PlayerText.checkedName(try required(text, "emote")) else {
            throw .wrong("emote", "must have 1 to 24 characters and no control characters")
        }
        return checked
    }

    private func visitor() throws(ClientMessageError) -> String {
        guard let text, Self.visitorLengthRange.contains(text.utf8.count),
            text.allSatisfy({ $0.isASCII && ($0.isLetter || $0.isNumber || "_-".contains($0)) })
        else { throw .wrong("visitor", "must have 16 to 64 letters, digits, _ and -") }
        return text
    }
}
