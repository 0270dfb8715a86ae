internal import JSON

/// Reads the `state` of a `joined`, to start from it or to compare it.
extension MatchState {
    /// Starts in the middle of a match. The earlier tricks of the current hand are unknown then.
    ///
    /// - Returns: nil if the state is incomplete.
    init?(state: JSONValue) {
        let rules = RefereeRules(options: state["options"])
        guard let due = Self.due(in: state),
            let seats = state["seats"]?.array, seats.count == rules.players,
            let target = state.number("target"), let score = state.perTeam("score", rules),
            let tricks = state.perTeam("tricks", rules), let trick = state.placed("trick"),
            let counts = state.counts(rules)
        else { return nil }
        self.due = due
        self.rules = rules
        self.chart = SeatingChart(state: state)
        self.target = target
        self.score = score
        self.hand = due == .start ? nil : state.number("hand")
        self.hakem = state.seat("hakem")
        self.opening = HandOpening(state: state)
        self.commitment = state["commitment"]?.string
        self.turn = state.seat("turn")
        self.trick = trick
        self.tricks = tricks
        self.counts = counts
        self.playedCards = Set(trick.map(\.card))
    }

    private static func due(in state: JSONValue) -> Due? {
        switch state["phase"]?.string {
        case "waiting", "choosing_hakem": .start
        case "choosing_trump", "playing": TurnAction(in: state).map(Due.move)
        case "over": .over
        default: nil
        }
    }

    /// Describes each field of `state` that differs from this one.
    func differences(from state: JSONValue) -> [String] {
        guard let other = MatchState(state: state) else { return ["incomplete: \(state)"] }
        var found = chart.differences(from: other.chart)
        found.compare("phase", other.due, due)
        found.compare("target", other.target, target)
        found.compare("score", other.score, score)
        guard case .move(let action) = due else { return found }
        found.compare("hand", other.hand, hand)
        found.compare("hakem", other.hakem, hakem)
        found.compare("trump", other.opening.trump, opening.trump)
        found.compare("no_trump", other.opening.call, opening.call)
        found.compare("redealt", other.opening.isRedealt, opening.isRedealt)
        if action != .trump { found.compare("stock", other.opening.stock, opening.stock) }
        found.compare("ply", other.ply(for: action), ply(for: action))
        found.compare("commitment", other.commitment, commitment)
        found.compare("turn", other.turn, turn)
        found.compare("trick", other.trick, trick)
        found.compare("tricks", other.tricks, tricks)
        found.compare("counts", other.counts, counts)
        return found
    }
}

extension [String] {
    /// Adds a description of a field that does not have the known value.
    mutating func compare<Value: Equatable>(_ field: String, _ sent: Value, _ known: Value) {
        if sent != known { append("\(field) is \(sent), expected \(known)") }
    }
}
