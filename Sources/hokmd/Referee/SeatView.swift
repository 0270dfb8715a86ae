import JSON

/// The current hand as one viewer sees it, with the viewer's own cards.
///
/// It is updated only with messages that this viewer received. It reports cards that came to the
/// wrong viewer, at the wrong time, or that contradict the plays, and it knows the viewer's legal
/// moves.
struct SeatView {
    /// How many cards the next event, `cards`, must have.
    private enum ExpectedCards {
        case nothing, five, thirteen
    }

    /// nil for a spectator.
    var seat: Int?
    var hakem: Int?
    var hand: Int?
    /// The cards that the viewer holds.
    private(set) var cards: [RefereeCard] = []
    private var expectedCards = ExpectedCards.nothing
    private var trick: [PlacedCard] = []
    private var turn: Turn?
    /// The cards that this seat played in the current hand and in the previous one.
    private(set) var ownPlayed: [[RefereeCard]] = [[], []]

    /// The content of a `turn` event.
    struct Turn: Equatable {
        let seat: Int
        let isTrump: Bool
        let ply: Int
    }

    /// The thirteen cards that this seat was dealt in this hand; nil before it has got them.
    private(set) var dealt: Set<RefereeCard>?

    /// Starts from the state of a `joined`.
    mutating func adopt(state: JSONValue) -> [Finding] {
        var findings: [Finding] = []
        hakem = state.seat("hakem")
        hand = state.number("hand")
        trick = state.placed("trick") ?? []
        expectedCards = .nothing
        dealt = nil
        cards = parse(state["cards"], &findings)
        if seat == nil, !cards.isEmpty {
            findings.append(Finding(.privateCards, "a spectator got \(cards)"))
        }
        if let seat, let counts = state.counts, counts[seat] != cards.count {
            findings.append(
                Finding(.stateDiffers, "\(cards.count) cards, and a count of \(counts[seat])"))
        }
        let phase = state["phase"]?.string
        let ply = 4 * (state.pair("tricks") ?? [0, 0]).reduce(0, +) + trick.count
        turn = state.seat("turn").map {
            Turn(seat: $0, isTrump: phase == "choosing_trump", ply: ply)
        }
        if phase == "over" || phase == "waiting" { turn = nil }
        return findings
    }

    /// Applies the events of one frame, including private ones.
    mutating func apply(frame events: [JSONValue]) -> [Finding] {
        var findings: [Finding] = []
        for event in events {
            let type = event["type"]?.string
            if expectedCards != .nothing, type != "cards" {
                findings.append(Finding(.dealing, "no cards came after the deal or the trump"))
                expectedCards = .nothing
            }
            switch type {
            case "hakem": hakem = event.seat("seat")
            case "deal": applyDeal(event)
            case "cards": applyCards(event, &findings)
            case "trump": expectedCards = seat == nil ? .nothing : .thirteen
            case "turn": applyTurn(event)
            case "played": applyPlayed(event, &findings)
            case "trick": trick = []
            case "hand": turn = nil
            default: break
            }
        }
        if expectedCards != .nothing {
            findings.append(Finding(.dealing, "no cards came after the deal or the trump"))
            expectedCards = .nothing
        }
        return findings
    }

    private mutating func applyDeal(_ event: JSONValue) {
        hand = event.number("hand")
        ownPlayed = [[], ownPlayed[0]]
        (cards, trick, turn, dealt) = ([], [], nil, nil)
        expectedCards = seat != nil && seat == hakem ? .five : .nothing
    }

    private mutating func applyCards(_ event: JSONValue, _ findings: inout [Finding]) {
        let sent = parse(event["cards"], &findings)
        switch expectedCards {
        case .nothing:
            findings.append(
                Finding(
                    seat == nil ? .privateCards : .dealing, "cards that are not due: \(event)"))
            if seat == nil { return }
        case .five where sent.count != 5, .thirteen where sent.count != 13:
            findings.append(Finding(.dealing, "\(sent.count) cards: \(event)"))
        case .five, .thirteen: break
        }
        if expectedCards == .thirteen {
            let lost = cards.filter { !sent.contains($0) }
            if !lost.isEmpty {
                findings.append(
                    Finding(.privateCards, "\(lost) disappeared when the trump was named"))
            }
            dealt = Set(sent)
        }
        cards = sent
        expectedCards = .nothing
    }

    private mutating func applyTurn(_ event: JSONValue) {
        guard let seat = event.seat("seat") else { return }
        turn = Turn(
            seat: seat, isTrump: event["action"]?.string == "trump", ply: event.number("ply") ?? 0)
    }

    private mutating func applyPlayed(_ event: JSONValue, _ findings: inout [Finding]) {
        guard let player = event.seat("seat"), let card = event.card("card") else { return }
        let index = cards.firstIndex(of: card)
        if player == seat {
            if index == nil {
                findings.append(Finding(.notInHand, "\(card) is not one of \(cards)"))
            } else if breaksSuit(card) {
                findings.append(Finding(.followSuit, "\(card) is played from \(cards)"))
            }
            ownPlayed[0].append(card)
        } else if index != nil {
            findings.append(
                Finding(.notInHand, "\(player) plays \(card), which this viewer holds"))
        }
        if let index { cards.remove(at: index) }
        trick.append(PlacedCard(seat: player, card: card))
        turn = nil
    }

    private func parse(_ value: JSONValue?, _ findings: inout [Finding]) -> [RefereeCard] {
        let texts = value?.array ?? []
        let parsed = texts.compactMap { $0.string.flatMap(RefereeCard.init) }
        if value?.array == nil || parsed.count != texts.count || Set(parsed).count != parsed.count {
            findings.append(Finding(.malformed, "cards: \(value ?? nil)"))
        }
        return parsed
    }

    /// Whether playing the card would be illegal: it is not of the suit led, and the viewer holds
    /// one that is.
    private func breaksSuit(_ card: RefereeCard) -> Bool {
        guard let led = trick.first?.card.suit, card.suit != led else { return false }
        return cards.contains { $0.suit == led }
    }
}

/// The legal moves of the viewer.
extension SeatView {
    /// A random legal move; nil if it is not this viewer's turn.
    func choose(using generator: inout some RandomNumberGenerator) -> Move? {
        guard let seat, let turn, turn.seat == seat else { return nil }
        guard !turn.isTrump else {
            return RefereeSuit.allCases.randomElement(using: &generator).map(Move.trump)
        }
        let legal = cards.filter { !breaksSuit($0) }
        return legal.randomElement(using: &generator).map {
            .play($0, hand: hand ?? 0, ply: turn.ply)
        }
    }

    /// The error codes with which a server may refuse this message.
    func refusals(of message: JSONValue) -> Set<String> {
        var codes: Set<String> = []
        let isOwnTurn = turn != nil && turn?.seat == seat
        switch message["type"]?.string {
        case "play":
            if !isOwnTurn || turn?.isTrump == true { codes.insert("not_your_turn") }
            guard let card = message.card("card") else { break }
            if !cards.contains(card) { codes.insert("card_not_in_hand") }
            if breaksSuit(card) { codes.insert("must_follow_suit") }
        case "trump":
            if !isOwnTurn || turn?.isTrump != true { codes.insert("not_your_turn") }
            if hakem != seat { codes.insert("not_the_hakem") }
        default: break
        }
        return codes
    }
}
