import JSON

extension JSONValue {
    func seat(_ key: String) -> Int? {
        self[key]?.int.flatMap { (0..<4).contains($0) ? $0 : nil }
    }

    func card(_ key: String) -> RefereeCard? {
        self[key]?.string.flatMap(RefereeCard.init)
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

    /// Two numbers, one for each team.
    func pair(_ key: String) -> [Int]? {
        guard let numbers = self[key]?.array?.compactMap(\.int), numbers.count == 2,
            numbers.allSatisfy((0...1_000).contains)
        else { return nil }
        return numbers
    }

    /// How many cards each seat holds.
    var counts: [Int]? {
        guard let counts = self["counts"]?.array?.compactMap(\.int), counts.count == 4,
            counts.allSatisfy((0...13).contains)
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
