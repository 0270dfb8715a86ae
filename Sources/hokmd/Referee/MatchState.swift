import JSON

/// The public state of a match, derived from its public events. `apply` reports the events that
/// break the rules of Hokm.
///
/// After a mistake it continues with the values of the event, so that each mistake is reported only
/// once.
struct MatchState {
    /// The event that must come next.
    enum Due: String {
        /// Players sit down, then the draw for the hakem starts the match.
        case start
        case hakem, deal, trumpTurn, playTurn, trick, hand, match
        /// A player must name the trump or play a card.
        case trump, play
        case over

        /// Whether a frame may end here: the server waits for a player, or the match is over.
        var isStable: Bool {
            switch self {
            case .start, .trump, .play, .over: true
            default: false
            }
        }
    }

    /// The player or bot that has a seat.
    struct Occupant: Equatable {
        var name: String
        var isBot: Bool
        var isOnline: Bool
        /// The player left, and no event has named a successor yet.
        var hasLeft = false
    }

    var due = Due.start
    var seats: [Occupant?] = [nil, nil, nil, nil]
    var target = 7
    var score = [0, 0]
    /// The number of the current hand; nil before the first deal.
    var hand: Int?
    var hakem: Int?
    /// The team that won the last hand.
    var lastWinner: Int?
    var trump: RefereeSuit?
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

    /// The number of cards that were played in this hand, 0...51.
    var ply: Int { 4 * (tricks[0] + tricks[1]) + trick.count }

    /// Applies the public events of one frame.
    mutating func apply(frame events: [JSONValue]) -> [Finding] {
        var findings: [Finding] = []
        for event in events { apply(event, &findings) }
        if !due.isStable {
            findings.append(
                Finding(.eventOrder, "expected \(due.rawValue), but the frame ends"))
        }
        return findings
    }

    private mutating func apply(_ event: JSONValue, _ findings: inout [Finding]) {
        switch event["type"]?.string {
        case "hakem": applyHakem(event, &findings)
        case "deal": applyDeal(event, &findings)
        case "turn": applyTurn(event, &findings)
        case "trump": applyTrump(event, &findings)
        case "played": applyPlayed(event, &findings)
        case "trick": applyTrick(event, &findings)
        case "hand": applyHand(event, &findings)
        case "match": applyMatch(event, &findings)
        case "seated", "presence", "left", "said", "emoted": applySocial(event, &findings)
        case nil: findings.append(Finding(.malformed, "an event has no type: \(event)"))
        default: break
        }
    }

    private mutating func applySocial(_ event: JSONValue, _ findings: inout [Finding]) {
        if !due.isStable {
            findings.append(
                Finding(.eventOrder, "expected \(due.rawValue), got \(event)"))
        }
        guard let seat = event.seat("seat") else {
            findings.append(Finding(.malformed, "no seat in \(event)"))
            return
        }
        switch event["type"]?.string {
        case "seated": applySeated(event, at: seat, &findings)
        case "presence":
            guard let isOnline = event["online"]?.bool else {
                findings.append(Finding(.malformed, "no online in \(event)"))
                return
            }
            seats[seat]?.isOnline = isOnline
            if seats[seat] == nil {
                findings.append(Finding(.seating, "the seat is empty: \(event)"))
            }
        case "left":
            if seats[seat] == nil {
                findings.append(Finding(.seating, "the seat was empty: \(event)"))
            }
            seats[seat]?.hasLeft = true
        case "said" where event["text"]?.string?.isEmpty != false:
            findings.append(Finding(.malformed, "no text in \(event)"))
        case "emoted" where event["emote"]?.string?.isEmpty != false:
            findings.append(Finding(.malformed, "no emote in \(event)"))
        default: break
        }
    }

    private mutating func applySeated(
        _ event: JSONValue, at seat: Int, _ findings: inout [Finding]
    ) {
        guard let name = event["name"]?.string, let isBot = event["bot"]?.bool else {
            findings.append(Finding(.malformed, "no name or bot in \(event)"))
            return
        }
        if let occupant = seats[seat], !occupant.isBot, !occupant.hasLeft {
            findings.append(Finding(.seating, "\(occupant.name) sits there already: \(event)"))
        }
        seats[seat] = Occupant(name: name, isBot: isBot, isOnline: true)
    }
}
