internal import JSON

/// The public state of a match, derived from its public events. `apply` reports the events that
/// break the rules of Hokm.
///
/// After a mistake it continues with the values of the event, so that each mistake is reported only
/// once.
struct MatchState {
    /// The event that must come next.
    enum Due: Equatable {
        /// Players sit down, then the draw for the hakem starts the match.
        case start
        case hakem, deal, trick, hand, match
        /// The event `turn`.
        case turn(TurnAction)
        /// The move of the player on turn.
        case move(TurnAction)
        case over

        /// Whether a frame may end here: the server waits for a player, or the match is over.
        var isStable: Bool {
            switch self {
            case .start, .move, .over: true
            case .hakem, .deal, .trick, .hand, .match, .turn: false
            }
        }

        var name: String {
            switch self {
            case .turn(let action): "a turn to \(action)"
            case .move(let action): action.rawValue
            default: "\(self)"
            }
        }
    }

    var due = Due.start
    var chart = SeatingChart()
    var rules = RefereeRules()
    var target = 7
    var score = [0, 0]
    /// The number of the current hand; nil before the first deal.
    var hand: Int?
    var hakem: Int?
    /// The team that won the last hand.
    var lastWinner: Int?
    var opening = HandOpening()
    var commitment: String?
    /// The seat whose turn it is, or will be after the next event.
    var turn: Int?
    var trick: [PlacedCard] = []
    var tricks = [0, 0]
    var counts = [0, 0, 0, 0]
    /// The cards that were played in this hand.
    var playedCards: Set<RefereeCard> = []
    /// The suits that each seat did not follow, so that it must not have them.
    var voids: [Set<RefereeSuit>] = [[], [], [], []]

    /// The number of a turn with this action.
    func ply(for action: TurnAction) -> Int {
        action == .play ? rules.players * tricks.reduce(0, +) + trick.count : opening.ply
    }

    /// Applies the public events of one frame.
    mutating func apply(frame events: [JSONValue]) -> [Finding] {
        var findings: [Finding] = []
        for event in events { apply(event, &findings) }
        if let finding = chart.endFrame() { findings.append(finding) }
        if !due.isStable {
            findings.add(.eventOrder, "expected \(due.name), but the frame ends")
        }
        return findings
    }

    private mutating func apply(_ event: JSONValue, _ findings: inout [Finding]) {
        if let finding = chart.apply(event) { findings.append(finding) }
        switch event["type"]?.string {
        case "hakem": applyHakem(event, &findings)
        case "deal": applyDeal(event, &findings)
        case "turn": applyTurn(event, &findings)
        case "trump": applyTrump(event, &findings)
        case "no_trump": applyNoTrump(event, &findings)
        case "redeal": applyRedeal(event, &findings)
        case "discarded": applyDiscarded(event, &findings)
        case "drew": applyDrew(event, &findings)
        case "played": applyPlayed(event, &findings)
        case "trick": applyTrick(event, &findings)
        case "hand": applyHand(event, &findings)
        case "match": applyMatch(event, &findings)
        case "seated", "presence", "left": if !due.isStable { reportUnexpected(event, &findings) }
        case "said": checkChat(event, field: "text", &findings)
        case "emoted": checkChat(event, field: "emote", &findings)
        case "rematch": returnToWaiting()
        case "options":
            rules = RefereeRules(options: event["options"])
            target = event["options"]?.number("target") ?? target
            returnToWaiting()
        case nil: findings.add(.malformed, "an event has no type: \(event)")
        default: break
        }
    }

    private mutating func returnToWaiting() {
        due = .start
        hand = nil
        hakem = nil
        turn = nil
        score = rules.zeroForEachTeam
        tricks = rules.zeroForEachTeam
        counts = Array(repeating: 0, count: rules.players)
    }

    private func checkChat(_ event: JSONValue, field: String, _ findings: inout [Finding]) {
        if !due.isStable { reportUnexpected(event, &findings) }
        if event.seat("seat", rules) == nil || event[field]?.string?.isEmpty != false {
            findings.add(.malformed, "no seat or \(field) in \(event)")
        }
    }
}

/// The public result of the moves between a deal and the first card.
struct HandOpening: Equatable {
    var trump: RefereeSuit?
    var call: RefereeCall?
    var isRedealt = false
    /// The cards that are left for drawing.
    var stock = 0
    /// The number of moves so far. Naming a suit does not count.
    var ply = 0
}

extension HandOpening {
    /// Reads the `state` of a `joined`.
    init(state: JSONValue) {
        self.init(
            trump: state.suit("trump"), call: state.call("no_trump"),
            isRedealt: state["redealt"] == true, stock: state.number("stock") ?? 0,
            ply: state.number("ply") ?? 0)
    }
}

/// What a player must do on a turn, with its name in the protocol.
enum TurnAction: String {
    case trump, discard, draw, play

    /// The action of a `turn` event, or of the turn in a `state`.
    init?(in value: JSONValue) {
        if let name = value["action"]?.string {
            self.init(rawValue: name)
            return
        }
        switch value["phase"]?.string {
        case "choosing_trump": self = .trump
        case "playing": self = .play
        default: return nil
        }
    }
}
