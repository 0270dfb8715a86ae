internal import Game
internal import JSON

/// Checks R5 for one viewer at a table of friends, where seats, rules and secrets change.
///
/// It deals each hand itself from the real seed, as docs/protocol.md describes. A message may
/// contain only public cards and those that this deal shows to the viewer's seat. The referee checks
/// that this is the viewer's own seat, and the only one in the match. A spectator who asks for a seat
/// may see no card of the hand that was running then.
struct SightCheck {
    private var players = 4
    private var hakem = 0
    /// The seed of the running hand.
    private var seed: Seed?
    private var isRedealt = false
    private var isCalled = false
    /// With two players: the cards that are left in the stock.
    private var stock = 0
    /// The seed of the hand in which the viewer joined the line for a seat.
    private var barredSeed: Seed?
    private var isInLine = false

    /// The fields whose cards all viewers may see, by the type of their event.
    private static let publicFields = ["played": "card", "hakem": "draw", "redeal": "cards"]

    /// The viewer, a spectator, sends `sit`.
    mutating func askForSeat() {
        if !isInLine {
            barredSeed = seed
            isInLine = true
        }
    }

    /// The viewer has a right to the cards of the running hand.
    mutating func admit() { barredSeed = nil }

    /// Describes a card or seed in the message that the viewer may not know.
    ///
    /// - Parameter seeds: the real seeds, by their commitments.
    mutating func leak(in message: JSONValue, seat: Int?, seeds: [String: Seed]) -> String? {
        var rest = message
        if seat != nil || message["type"] == "joined" { isInLine = false }
        switch message["type"]?.string {
        case "events":
            for var event in message["events"]?.array ?? [] {
                apply(event, seeds)
                if let field = Self.publicFields[event["type"]?.string ?? ""] {
                    event[field] = .null
                }
                if let leak = leak(in: event, seat: seat) { return leak }
            }
            rest["events"] = .null
        case "joined":
            if let state = message["state"], !state.isNull { adopt(state, seeds) }
            rest["state"]?["trick"] = .null
        case "replay" where seed == nil: return nil
        default: break
        }
        return leak(in: rest, seat: seat)
    }

    private mutating func adopt(_ state: JSONValue, _ seeds: [String: Seed]) {
        players = state["seats"]?.array?.count ?? 4
        hakem = state["hakem"]?.int ?? 0
        seed = state["commitment"]?.string.flatMap { seeds[$0] }
        isRedealt = state["redealt"] == true
        isCalled = state["phase"] == "playing"
        stock = isCalled ? state["stock"]?.int ?? 0 : 42
    }

    private mutating func apply(_ event: JSONValue, _ seeds: [String: Seed]) {
        switch event["type"]?.string {
        case "options": players = event["options"]?["players"]?.int ?? 4
        case "hakem": hakem = event["seat"]?.int ?? 0
        case "deal":
            seed = event["commitment"]?.string.flatMap { seeds[$0] }
            isRedealt = false
            isCalled = false
            stock = 42
        case "redeal": isRedealt = true
        case "trump", "no_trump": isCalled = true
        case "drew": stock -= 2
        case "hand": seed = nil
        default: break
        }
    }

    private func leak(in value: JSONValue, seat: Int?) -> String? {
        var shown = CardSet()
        var hasSeed = false
        value.forEachString { text in
            if let card = Card(text) { shown.insert(card) }
            if text.utf8.count == 2 * Seed.byteCount, let seed, Hex.decode(text) == seed.bytes {
                hasSeed = true
            }
        }
        if hasSeed { return "the seed of the running hand" }
        guard !shown.isEmpty else { return nil }
        return shown.subtracting(visibleCards(of: seat)).lowest.map { "the card \($0)" }
    }

    private func visibleCards(of seat: Int?) -> CardSet {
        guard let seat, let seed, seed != barredSeed, isCalled || seat == hakem else {
            return CardSet()
        }
        let deck = Shuffle.deck(
            from: seed, variant: Variant(HouseRules(players: players)), isRedeal: isRedealt)
        let place = (seat - hakem + players) % players
        let first = CardSet(deck[5 * place..<5 * place + 5])
        guard isCalled else { return first }
        // Two players see two cards of the stock in turns, up to the one on top. More players get
        // the rest in packets of four.
        let packet = players == 2 ? 2 : 4
        let rest = deck.dropFirst(5 * players).dropLast(players == 2 ? max(0, stock - 1) : 0)
        let own = rest.enumerated().filter { $0.offset / packet % players == place }
        return first.union(CardSet(own.map(\.element)))
    }
}

extension JSONValue {
    fileprivate func forEachString(_ body: (String) -> Void) {
        switch self {
        case .string(let text): body(text)
        case .array(let elements): for element in elements { element.forEachString(body) }
        case .object(let members): for member in members { member.value.forEachString(body) }
        default: break
        }
    }
}
