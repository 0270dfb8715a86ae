internal import Game
internal import JSON

/// The raw fields of a message of any type. `body` checks their values and builds the message.
struct MessageFields {
    /// The client's level, which decides whether `create` has the options of level 2.
    var level = 1
    private var request = TableRequestFields()
    private var visit = VisitFields()
    private var hasOptions = false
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
    ) throws(JSONError) {
        var scanner = scanner
        try scanner.enterObject()
        while scanner.nextMember() {
            if scanner.null() { continue }
            switch kind {
            case .create, .join, .quick, .watch: try readJoinFields(&scanner, kind)
            case .sit, .remove, .report, .options:
                try request.read(&scanner, for: kind)
                try readJoinFields(&scanner, kind)
            case .arrange, .again, .replay, .start, .back: try request.read(&scanner, for: kind)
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
    }

    /// Builds the message from its fields.
    consuming func body(_ kind: ClientMessageKind) throws(ErrorCode) -> ClientMessage.Body {
        switch kind {
        case .create: .create(name: try checkedName(), options)
        case .join: .join(try checkedRoom(), name: try checkedName(), seat.flatMap { Seat($0) })
        case .quick: .quick(name: try checkedName())
        case .watch: .watch(try checkedRoom())
        case .resume: try resume()
        case .sit: .input(.table(try sit()))
        case .arrange: .input(.table(.arrange(try required(request.order))))
        case .remove: .input(.table(.remove(try required(seat.flatMap { Seat($0) }))))
        case .options: .input(.table(.options(try required(hasOptions ? options : nil))))
        case .start: .input(.table(.start))
        case .again: .input(.table(.again(isReady: request.isReady)))
        case .back: .input(.table(.back))
        case .replay: .input(.table(.replay(hand: try required(request.hand))))
        case .report: .input(.table(.report(try required(seat.flatMap { Seat($0) }))))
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

    private func checkedName() throws(ErrorCode) -> String {
        guard let name else { throw .badMessage }
        guard let checked = PlayerText.checkedName(name) else { throw .badName }
        return checked
    }

    private func required<Value>(_ field: Value?) throws(ErrorCode) -> Value {
        guard let field else { throw .badMessage }
        return field
    }

    private func sit() throws(ErrorCode) -> TableRequest {
        .sit(
            seat.flatMap { Seat($0) }, name: name == nil ? nil : try checkedName(),
            picture: request.picture)
    }

    private func checkedRoom() throws(ErrorCode) -> RoomCode {
        guard let room else { throw .badMessage }
        guard let code = RoomCode(room) else { throw .badRoom }
        return code
    }

    private func resume() throws(ErrorCode) -> ClientMessage.Body {
        guard let token, let version, version >= 0 else { throw .badMessage }
        return .resume(token: token, version: UInt64(version))
    }

    private func suit() throws(ErrorCode) -> Suit {
        guard hasSymbol else { throw .badMessage }
        guard let symbol, symbol < 0x80, let suit = Suit(letter: UInt8(symbol)) else {
            throw .badSuit
        }
        return suit
    }

    private func play() throws(ErrorCode) -> PlayerInput {
        guard hasSymbol else { throw .badMessage }
        guard let symbol, symbol <= 0x7F7F,
            let card = Card(rank: UInt8(symbol & 0xFF), suit: UInt8(symbol >> 8))
        else { throw .badCard }
        return .play(card, try mark())
    }

    /// `hand` and `ply` identify the turn only together.
    private func mark() throws(ErrorCode) -> TurnMark? {
        switch (hand, ply) {
        case (let hand?, let ply?): return TurnMark(hand: hand, ply: ply)
        case (nil, nil): return nil
        default: throw .badMessage
        }
    }

    private func chat(_ text: String?) throws(ErrorCode) -> String {
        guard let text, let checked = PlayerText.checkedChat(text) else { throw .badMessage }
        return checked
    }

    private func checkedEmote() throws(ErrorCode) -> String {
        guard let emote, let checked = PlayerText.checkedName(emote) else { throw .badMessage }
        return checked
    }
}
