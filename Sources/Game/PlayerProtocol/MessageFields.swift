internal import Game
internal import JSON

/// The raw fields of a message of any type. `body` checks their values and builds the message.
struct MessageFields {
    /// The client's level, which decides whether `create` has the options of level 2.
    var level = 1
    private var request = TableRequestFields()
    private var visit = VisitFields()
    private var hasOptions = false
    /// Whether the scanner stands at a member of `options`.
    private var isInOptions = false
    private var name: String?
    private var room: String?
    private var seat: Int?
    private var token: String?
    private var version: Int64?
    private var text: String?
    private var emote: String?
    /// A card or suit as `JSONScanner.shortASCII` returns it; `nil` if the text is too long for
    /// one.
    private var symbol: UInt64?
    private var hasSymbol = false
    private var hand: Int?
    private var ply: Int?
    private var house = HouseMoveFields()
    private var options = TableOptions()

    /// Reads the fields that belong to this message type and skips all others.
    mutating func read(
        _ scanner: consuming JSONScanner, for kind: ClientMessageKind
    ) throws(ClientMessageError) {
        var scanner = scanner
        try scanner.enterMessage()
        do throws(JSONError) {
            try readMembers(&scanner, for: kind)
        } catch { throw .unreadable((isInOptions ? "options." : "") + scanner.key(), error) }
    }

    private mutating func readMembers(
        _ scanner: inout JSONScanner, for kind: ClientMessageKind
    ) throws(JSONError) {
        while scanner.nextMember() {
            if scanner.null() { continue }
            switch kind {
            case .create, .join, .quick, .watch: try readJoinFields(&scanner, kind)
            case .sit, .remove, .report, .options:
                try request.read(&scanner, for: kind)
                try readJoinFields(&scanner, kind)
            case .arrange, .again, .replay, .start, .back, .admit:
                try request.read(&scanner, for: kind)
            case .visit: try visit.read(&scanner)
            case .resume:
                if scanner.key(is: "token") { token = try scanner.string() }
                if scanner.key(is: "version") { version = try scanner.int() }
            case .trump:
                if scanner.key(is: "suit") { try readSymbol(&scanner) }
            case .play:
                if scanner.key(is: "card") { try readSymbol(&scanner) }
                try readMark(&scanner)
            case .noTrump, .redeal, .discard, .draw:
                try house.read(&scanner)
                try readMark(&scanner)
            case .say:
                if scanner.key(is: "text") { text = try scanner.string() }
            case .emote:
                if scanner.key(is: "emote") { emote = try scanner.string() }
            case .bots, .leave, .ping: break
            }
        }
    }

    private mutating func readJoinFields(
        _ scanner: inout JSONScanner, _ kind: ClientMessageKind
    ) throws(JSONError) {
        if scanner.key(is: "name") { name = try scanner.string() }
        if scanner.key(is: "room") { room = try scanner.string() }
        if scanner.key(is: "seat") { seat = try scanner.int(in: 0...3) }
        if scanner.key(is: "options"), kind == .create || kind == .options {
            hasOptions = true
            try readOptions(&scanner)
        }
    }

    private mutating func readMark(_ scanner: inout JSONScanner) throws(JSONError) {
        if scanner.key(is: "hand") { hand = try scanner.int(in: 0...Int(Int32.max)) }
        if scanner.key(is: "ply") { ply = try scanner.int(in: 0...51) }
    }

    private mutating func readSymbol(_ scanner: inout JSONScanner) throws(JSONError) {
        hasSymbol = true
        symbol = try scanner.shortASCII()
    }

    private mutating func readOptions(_ scanner: inout JSONScanner) throws(JSONError) {
        try scanner.enterObject()
        isInOptions = true
        while scanner.nextMember() {
            if scanner.null() { continue }
            if scanner.key(is: "target") {
                options.target = try scanner.int(in: TableOptions.targetRange)
            } else if level > 1, scanner.key(is: "hosted") {
                options.isHosted = try scanner.bool()
            } else if level > 1, scanner.key(is: "stand_in") {
                options.hasStandIn = try scanner.bool()
            } else if scanner.key(is: "turn_seconds") {
                options.turnSeconds = try scanner.int(in: TableOptions.turnSecondsRange)
            } else if scanner.key(is: "bots_after") {
                options.botsAfterSeconds = try scanner.int(
                    in: TableOptions.botsAfterSecondsRange)
            } else if scanner.key(is: "public") {
                options.isPublic = try scanner.bool()
            } else {
                try options.houseRules.read(&scanner)
            }
        }
        isInOptions = false
    }

    /// Builds the message from its fields.
    consuming func body(_ kind: ClientMessageKind) throws(ClientMessageError) -> ClientMessage.Body
    {
        switch kind {
        case .create: .create(name: try checkedName(), options)
        case .join: .join(try checkedRoom(), name: try checkedName(), seat.flatMap { Seat($0) })
        case .quick: .quick(name: try checkedName())
        case .watch: .watch(try checkedRoom())
        case .resume: try resume()
        case .sit: .input(.table(try sit()))
        case .arrange: .input(.table(.arrange(try request.checkedOrder())))
        case .remove: .input(.table(.remove(try required(seat.flatMap { Seat($0) }, "seat"))))
        case .options: .input(.table(.options(try required(hasOptions ? options : nil, "options"))))
        case .start: .input(.table(.start))
        case .again: .input(.table(.again(isReady: request.isReady)))
        case .back: .input(.table(.back))
        case .replay: .input(.table(.replay(hand: try required(request.hand, "hand"))))
        case .admit: .input(.table(.admit(ticket: try required(request.ticket, "ticket"))))
        case .report: .input(.table(.report(try required(seat.flatMap { Seat($0) }, "seat"))))
        case .visit: try visit.body()
        case .bots: .input(.bots)
        case .trump: .input(.trump(try suit()))
        case .play: .input(try play())
        case .noTrump: .input(.house(try house.noTrump(), try mark()))
        case .redeal: .input(.house(.redeal, try mark()))
        case .discard: .input(.house(try house.discard(), try mark()))
        case .draw: .input(.house(try house.draw(), try mark()))
        case .say: .input(.say(try chat(text)))
        case .emote: .input(.emote(try checkedEmote()))
        case .leave: .input(.leave)
        case .ping: .ping
        }
    }

    private func checkedName() throws(ClientMessageError) -> String {
        guard let name else { throw .missing("name") }
        guard let checked = PlayerText.checkedName(name) else {
            throw ClientMessageError(code: .badName)
        }
        return checked
    }

    private func required<Value>(_ field: Value?, _ name: String) throws(ClientMessageError)
        -> Value
    {
        guard let field else { throw .missing(name) }
        return field
    }

    private func sit() throws(ClientMessageError) -> TableRequest {
        .sit(
            seat.flatMap { Seat($0) }, name: name == nil ? nil : try checkedName(),
            picture: request.picture)
    }

    private func checkedRoom() throws(ClientMessageError) -> RoomCode {
        guard let room else { throw .missing("room") }
        guard let code = RoomCode(room) else { throw ClientMessageError(code: .badRoom) }
        return code
    }

    private func resume() throws(ClientMessageError) -> ClientMessage.Body {
        guard let token else { throw .missing("token") }
        guard let version else { throw .missing("version") }
        guard version >= 0 else { throw .wrong("version", "must not be negative") }
        return .resume(token: token, version: UInt64(version))
    }

    private func suit() throws(ClientMessageError) -> Suit {
        guard hasSymbol else { throw .missing("suit") }
        guard let symbol, symbol < 0x80, let suit = Suit(letter: UInt8(symbol)) else {
            throw ClientMessageError(code: .badSuit)
        }
        return suit
    }

    private func play() throws(ClientMessageError) -> PlayerInput {
        guard hasSymbol else { throw .missing("card") }
        guard let symbol, symbol <= 0x7F7F,
            let card = Card(rank: UInt8(symbol & 0xFF), suit: UInt8(symbol >> 8))
        else { throw ClientMessageError(code: .badCard) }
        return .play(card, try mark())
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

    private func chat(_ text: String?) throws(ClientMessageError) -> String {
        guard let checked = PlayerText.checkedChat(try required(text, "text")) else {
            throw .wrong("text", "must have 1 to 200 characters and no control characters")
        }
        return checked
    }

    private func checkedEmote() throws(ClientMessageError) -> String {
        guard let checked = PlayerText.checkedName(try required(emote, "emote")) else {
            throw .wrong("emote", "must have 1 to 24 characters and no control characters")
        }
        return checked
    }
}
