import JSON

/// Reads the `state` of a `joined`, to start from it or to compare it.
extension MatchState {
    /// Starts in the middle of a match. The earlier tricks of the current hand are unknown then.
    ///
    /// - Returns: nil if the state is incomplete.
    init?(state: JSONValue) {
        guard let phase = state["phase"]?.string, let due = Self.due(phase),
            let seats = state["seats"]?.array, seats.count == 4,
            let target = state.number("target"), let score = state.pair("score"),
            let tricks = state.pair("tricks"), let trick = state.placed("trick"),
            let counts = state.counts
        else { return nil }
        self.due = due
        self.seats = seats.map(Self.occupant)
        self.target = target
        self.score = score
        self.hand = due == .start ? nil : state.number("hand")
        self.hakem = state.seat("hakem")
        self.trump = state.suit("trump")
        self.commitment = state["commitment"]?.string
        self.turn = state.seat("turn")
        self.trick = trick
        self.tricks = tricks
        self.counts = counts
        self.playedCards = Set(trick.map(\.card))
    }

    private static func due(_ phase: String) -> Due? {
        switch phase {
        case "waiting", "choosing_hakem": .start
        case "choosing_trump": .trump
        case "playing": .play
        case "over": .over
        default: nil
        }
    }

    private static func occupant(_ value: JSONValue) -> Occupant? {
        guard let name = value["name"]?.string, let isBot = value["bot"]?.bool else { return nil }
        return Occupant(name: name, isBot: isBot, isOnline: value["online"]?.bool ?? true)
    }

    /// Describes each field of `state` that differs from this one.
    func differences(from state: JSONValue) -> [String] {
        guard let other = MatchState(state: state) else { return ["incomplete: \(state)"] }
        var found: [String] = []
        func compare<Value: Equatable>(_ field: String, _ sent: Value, _ known: Value) {
            if sent != known { found.append("\(field) is \(sent), expected \(known)") }
        }
        compare("phase", other.due, due)
        compare("target", other.target, target)
        compare("score", other.score, score)
        for seat in 0..<4 { compareOccupant(seat, other.seats[seat], &found) }
        guard due == .trump || due == .play else { return found }
        compare("hand", other.hand, hand)
        compare("hakem", other.hakem, hakem)
        compare("trump", other.trump, trump)
        compare("commitment", other.commitment, commitment)
        compare("turn", other.turn, turn)
        compare("trick", other.trick, trick)
        compare("tricks", other.tricks, tricks)
        compare("counts", other.counts, counts)
        return found
    }

    private func compareOccupant(_ seat: Int, _ sent: Occupant?, _ found: inout [String]) {
        let known = seats[seat]
        // After a player left, the seat may be free or have a bot. The protocol allows both.
        if let known, known.hasLeft, sent?.isBot != false { return }
        let isEqual =
            sent?.name == known?.name && sent?.isBot == known?.isBot
            && (sent?.isBot == true || sent?.isOnline == known?.isOnline)
        if !isEqual {
            let texts = [sent, known].map { $0.map { "\($0)" } ?? "empty" }
            found.append("seat \(seat) is \(texts[0]), expected \(texts[1])")
        }
    }
}
