internal import JSON

/// The current hand as one viewer sees it, with the viewer's own cards.
///
/// It is updated only with messages that this viewer received. It reports cards that came to the
/// wrong viewer, at the wrong time, or that contradict the plays, and it knows the viewer's legal
/// moves.
struct SeatView {
    var place = OwnPlace()
    private(set) var commitment: String?
    var hakem: Int?
    var hand: Int?
    private var rules = RefereeRules()
    private var held = HeldCards()
    private var isRedealt = false
    private var trick: [PlacedCard] = []
    private(set) var turn: Turn?
    /// The cards that this seat played in the current hand and in the previous one.
    private(set) var ownPlayed: [[RefereeCard]] = [[], []]

    /// The content of a `turn` event.
    struct Turn: Equatable {
        let seat: Int
        let action: TurnAction
        let ply: Int
    }

    /// The cards with which this seat began to play in this hand; nil before it has got them all.
    private(set) var dealt: Set<RefereeCard>?

    /// Whether the viewer took a seat during a hand, and has not got its cards yet.
    private(set) var lacksCards = false

    /// nil for a spectator.
    var seat: Int? { place.seat }
    /// The cards that the viewer holds.
    var cards: [RefereeCard] { held.cards }

    /// Applies the frame `seat`.
    mutating func take(_ new: Int?) {
        if new != seat { lacksCards = new != nil && place.chart.phase == .running }
        place.take(new)
    }

    /// Starts from the state of a `joined`.
    mutating func adopt(state: JSONValue) -> [Finding] {
        var findings: [Finding] = []
        rules = RefereeRules(options: state["options"])
        place.adopt(state: state)
        commitment = state["commitment"]?.string
        hakem = state.seat("hakem")
        hand = state.number("hand")
        trick = state.placed("trick") ?? []
        isRedealt = state["redealt"] == true
        dealt = nil
        lacksCards = false
        held = HeldCards(cards(in: state, &findings), offer: state.card("offer"))
        if seat == nil, !cards.isEmpty {
            findings.add(.privateCards, "a spectator got \(cards)")
        }
        if let seat, let count = state["counts"]?[seat]?.int, count != cards.count {
            findings.add(.stateDiffers, "\(cards.count) cards, and a count of \(count)")
        }
        turn = nil
        if let match = MatchState(state: state), case .move(let action) = match.due {
            turn = match.turn.map { Turn(seat: $0, action: action, ply: match.ply(for: action)) }
        }
        checkOffer(&findings)
        place.check(holdsCards: !cards.isEmpty, &findings)
        return findings
    }

    /// Applies the events of one frame, including private ones.
    mutating func apply(frame events: [JSONValue]) -> [Finding] {
        var findings: [Finding] = []
        if seat == nil {
            held = HeldCards()
            dealt = nil
        }
        for event in events {
            let known = findings.count
            if event.isPrivateEvent {
                applyPrivate(event, &findings)
            } else {
                held.checkComplete(&findings)
                applyPublic(event, &findings)
            }
            if lacksCards {
                // The event cannot be compared with cards that the viewer does not know.
                findings.removeSubrange(known...)
                lacksCards = event["type"] != "cards" && event["type"] != "hand"
            }
        }
        held.checkComplete(&findings)
        place.check(holdsCards: !cards.isEmpty, &findings)
        return findings
    }

    private mutating func applyPublic(_ event: JSONValue, _ findings: inout [Finding]) {
        var isOwn: Bool { seat != nil && event.seat("seat") == seat }
        switch event["type"]?.string {
        case "turn": applyTurn(event, &findings)
        case "played": applyPlayed(event, &findings)
        case "trick": trick = []
        case "hakem":
            hakem = event.seat("seat")
            place.apply(event)
        case "deal": applyDeal(event)
        case "trump", "no_trump": if seat != nil { held.expect(.deal(rules.cardsAfterCall)) }
        case "redeal" where isOwn: applyOwnRedeal(event, &findings)
        case "redeal": isRedealt = true
        case "discarded" where isOwn: held.expect(.discard)
        case "drew" where isOwn: held.expect(.draw(keeps: event["kept"] == true))
        case "hand":
            held = HeldCards()
            turn = nil
            dealt = nil
        case "match":
            held = HeldCards()
            turn = nil
            dealt = nil
            trick = []
            place.apply(event)
        case "options":
            rules = RefereeRules(options: event["options"])
            place.apply(event)
        default: place.apply(event)
        }
    }

    private mutating func applyPrivate(_ event: JSONValue, _ findings: inout [Finding]) {
        guard seat != nil else {
            return findings.add(.privateCards, "a spectator got \(event)")
        }
        switch event["type"]?.string {
        case "offer": held.applyOffer(event, &findings)
        case "burned": held.applyBurned(event, &findings)
        default:
            let sent = cards(in: event, &findings)
            held.applyCards(sent, &findings)
            if sent.count == rules.fullHand { dealt = Set(sent) }
        }
    }

    private mutating func applyDeal(_ event: JSONValue) {
        hand = event.number("hand")
        commitment = event["commitment"]?.string
        ownPlayed = [[], ownPlayed[0]]
        held = HeldCards()
        trick = []
        turn = nil
        dealt = nil
        isRedealt = false
        if seat != nil, seat == hakem { held.expect(.deal(RefereeRules.firstCards)) }
    }

    private mutating func applyOwnRedeal(_ event: JSONValue, _ findings: inout [Finding]) {
        if Set(event.cards("cards") ?? []) != Set(cards) {
            findings.add(.houseRule, "\(event), but the hakem held \(cards)")
        }
        held = HeldCards()
        isRedealt = true
        held.expect(.deal(RefereeRules.firstCards))
    }

    private mutating func applyTurn(_ event: JSONValue, _ findings: inout [Finding]) {
        guard let seat = event.seat("seat"), let action = TurnAction(in: event) else { return }
        turn = Turn(seat: seat, action: action, ply: event.number("ply") ?? 0)
        checkOffer(&findings)
    }

    /// Checks that the viewer has got the top of the stock exactly if it must decide about it.
    private func checkOffer(_ findings: inout [Finding]) {
        if let offer = held.offer, ownAction != .draw {
            findings.add(.privateCards, "\(offer) is offered out of turn")
        } else if held.offer == nil, ownAction == .draw {
            findings.add(.stock, "a turn to draw without an offer")
        }
    }

    private mutating func applyPlayed(_ event: JSONValue, _ findings: inout [Finding]) {
        guard let player = event.seat("seat"), let card = event.card("card") else { return }
        if player == seat {
            if !cards.contains(card) {
                findings.add(.notInHand, "\(card) is not one of \(cards)")
            } else if breaksSuit(card) {
                findings.add(.followSuit, "\(card) is played from \(cards)")
            }
            ownPlayed[0].append(card)
        } else if held.hasSeen(card) {
            findings.add(.notInHand, "\(player) plays \(card), which this viewer holds or burned")
        }
        held.remove(card)
        trick.append(PlacedCard(seat: player, card: card))
        turn = nil
    }

    private func cards(in value: JSONValue, _ findings: inout [Finding]) -> [RefereeCard] {
        guard let cards = value.cards("cards") else {
            findings.add(.malformed, "cards: \(value["cards"] ?? nil)")
            return []
        }
        if !cards.allSatisfy(rules.isInPack) {
            findings.add(.dealing, "not all of \(cards) are in the pack")
        }
        return cards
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
    /// What the viewer must do; nil if it is not this viewer's turn.
    private var ownAction: TurnAction? { turn?.seat == seat ? turn?.action : nil }

    var canMove: Bool {
        ownAction == .trump || ownAction == .draw || ownAction != nil && !cards.isEmpty
    }

    private var mayRedeal: Bool { !isRedealt && rules.mayRedeal(cards) }

    /// A random legal move; nil if it is not this viewer's turn. A new deal is rarely allowed, so
    /// it is always taken.
    func choose(using generator: inout some RandomNumberGenerator) -> Move? {
        guard let ownAction, let ply = turn?.ply else { return nil }
        let hand = hand ?? 0
        let moves: [Move] =
            switch ownAction {
            case .trump where mayRedeal: [.redeal(hand: hand, ply: ply)]
            case .trump:
                RefereeSuit.allCases.map(Move.trump)
                    + (rules.allowsNoTrump ? RefereeCall.allCases : []).map {
                        Move.noTrump($0, hand: hand, ply: ply)
                    }
            case .discard: cards.map { .discard($0, hand: hand, ply: ply) }
            case .draw: [true, false].map { .draw(keeps: $0, hand: hand, ply: ply) }
            case .play: cards.filter { !breaksSuit($0) }.map { .play($0, hand: hand, ply: ply) }
            }
        return moves.randomElement(using: &generator)
    }

    /// The error codes with which a server may refuse this message.
    func refusals(of message: JSONValue) -> Set<String> {
        let type = message["type"]?.string ?? ""
        let isCall = type == "no_trump" || type == "redeal"
        guard let action = isCall ? .trump : TurnAction(rawValue: type) else {
            return ["not_allowed"]
        }
        var codes: Set<String> = []
        if ownAction != action { codes.insert("not_your_turn") }
        if action == .trump, hakem != seat { codes.insert("not_the_hakem") }
        if let card = message.card("card") {
            if !cards.contains(card) { codes.insert("card_not_in_hand") }
            if breaksSuit(card) { codes.insert("must_follow_suit") }
        }
        let isAllowed =
            switch type {
            case "no_trump": rules.allowsNoTrump
            case "redeal": mayRedeal
            case "discard", "draw": rules.stock > 0
            default: true
            }
        if !isAllowed { codes.insert("not_allowed") }
        return codes
    }
}
