internal import JSON

extension JSONValue {
    /// Whether this is an event that only one seat gets.
    var isPrivateEvent: Bool {
        switch self["type"]?.string {
        case "cards", "burned", "offer": true
        default: false
        }
    }

    /// Whether this is an event about the people at the table, and not a move or a chat line.
    var isSeatingEvent: Bool {
        switch self["type"]?.string {
        case "seated", "presence", "left", "host", "moved", "options", "ready", "rematch", "paused":
            true
        default: false
        }
    }

    func seat(_ key: String, _ rules: RefereeRules = RefereeRules()) -> Int? {
        self[key]?.int.flatMap { (0..<rules.players).contains($0) ? $0 : nil }
    }

    func card(_ key: String) -> RefereeCard? {
        self[key]?.string.flatMap(RefereeCard.init)
    }

    /// A list of different cards; nil if it is anything else.
    func cards(_ key: String) -> [RefereeCard]? {
        guard let texts = self[key]?.array else { return nil }
        let cards = texts.compactMap { $0.string.flatMap(RefereeCard.init) }
        return Set(cards).count == texts.count ? cards : nil
    }

    func call(_ key: String) -> RefereeCall? {
        self[key]?.string.flatMap(RefereeCall.init)
    }

    func suit(_ key: String) -> RefereeSuit? {
        guard let text = self[key]?.string, text.count == 1 else { return nil }
        return text.first.flatMap(RefereeSuit.init)
    }

    /// A number between 0 and a million. Larger ones count as missing, so that the referee's
    /// calculations cannot overflow.
    func number(_ key: String) -> Int? {
        self[key]?.int.flatMap { (0...1_000_000).contains($0) ? $0 : nil }
    }

    func numbers(_ key: String) -> [Int] { self[key]?.array?.compactMap(\.int) ?? [] }

    /// One number for each team.
    func perTeam(_ key: String, _ rules: RefereeRules) -> [Int]? {
        guard let numbers = self[key]?.array?.compactMap(\.int),
            numbers.count == rules.zeroForEachTeam.count,
            numbers.allSatisfy((0...1_000).contains)
        else { return nil }
        return numbers
    }

    /// How many cards each seat holds.
    func counts(_ rules: RefereeRules) -> [Int]? {
        guard let counts = self["counts"]?.array?.compactMap(\.int), counts.count == rules.players,
            counts.allSatisfy((0...rules.fullHand).contains)
        else { return nil }
        return counts
    }

    /// A list of cards with their seats; nil if an element is not valid.
    func placed(_ key: String) -> [PlacedCard]? {
        guard let elements = self[key]?.array else { return nil }
        let placed = elements.compactMap { element -> PlacedCard? in
            guard let seat = element.seat("seat"), let card = element.card("card") else {
                return nil
            }
            return PlacedCard(seat: seat, card: card)
        }
        return placed.count == elements.count ? placed : nil
    }
}
