internal import JSON

/// The cards of one viewer in the current hand. It checks the private events `cards`, `burned` and
/// `offer`: each must come when it is due, and agree with the earlier ones.
struct HeldCards {
    /// The reason for which the next events must change the cards.
    enum Change: Equatable {
        /// The viewer has this many cards then, including the present ones.
        case deal(Int)
        case discard
        case draw(keeps: Bool)
    }

    private(set) var cards: [RefereeCard] = []
    /// The top of the stock, while the viewer decides about it.
    private(set) var offer: RefereeCard?
    /// The cards that the viewer put out of play.
    private(set) var burned: [RefereeCard] = []
    private var change: Change?
    private var isBurnDue = false

    init(_ cards: [RefereeCard] = [], offer: RefereeCard? = nil) {
        self.cards = cards
        self.offer = offer
    }

    mutating func expect(_ change: Change) {
        self.change = change
        if case .deal = change { isBurnDue = false } else { isBurnDue = true }
    }

    /// Reports a change whose events are missing. Called before each public event.
    mutating func checkComplete(_ findings: inout [Finding]) {
        guard let change else { return }
        findings.add(.dealing, "no cards came after \(change)")
        self.change = nil
        isBurnDue = false
    }

    mutating func remove(_ card: RefereeCard) { cards.removeAll { $0 == card } }

    mutating func applyOffer(_ event: JSONValue, _ findings: inout [Finding]) {
        offer = event.card("card")
        if let offer, hasSeen(offer) {
            findings.add(.stock, "\(offer) left the stock before")
        }
    }

    mutating func applyBurned(_ event: JSONValue, _ findings: inout [Finding]) {
        guard isBurnDue, let card = event.card("card") else {
            return findings.add(.privateCards, "not due: \(event)")
        }
        let isRight =
            switch change {
            case .draw(keeps: true): card != offer && !hasSeen(card)
            case .draw(keeps: false): card == offer
            default: cards.contains(card)
            }
        if !isRight { findings.add(.stock, "the wrong card is burned: \(event)") }
        remove(card)
        burned.append(card)
        isBurnDue = false
    }

    mutating func applyCards(_ sent: [RefereeCard], _ findings: inout [Finding]) {
        defer {
            cards = sent
            offer = nil
            change = nil
            isBurnDue = false
        }
        guard let change else {
            return findings.add(.dealing, "cards that are not due: \(sent)")
        }
        let new = sent.filter { !cards.contains($0) }
        let isRight =
            switch change {
            case .deal(let count): sent.count == count
            case .discard: new.isEmpty
            case .draw(let keeps): new.count == 1 && (new[0] == offer) == keeps && !hasSeen(new[0])
            }
        if !isRight || isBurnDue {
            let requirement: Fault.Requirement = if case .deal = change { .dealing } else { .stock }
            findings.add(requirement, "\(sent) after \(change) with \(cards)")
        }
        let lost = cards.filter { !sent.contains($0) }
        if !lost.isEmpty { findings.add(.privateCards, "\(lost) disappeared") }
    }

    /// Whether the viewer holds the card or has burned it, so that it cannot be anywhere else.
    func hasSeen(_ card: RefereeCard) -> Bool { cards.contains(card) || burned.contains(card) }
}
