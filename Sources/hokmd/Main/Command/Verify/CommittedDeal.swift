import Game
import JSON

/// One saved hand, from its `deal` until the server reveals the seed.
///
/// The number of players follows from the hand's events, so a file does not need the table's
/// options.
struct CommittedDeal {
    typealias Fault = SavedHands.Fault

    private let match: Int
    private let hand: Int
    private let commitment: [UInt8]
    private let hakem: Seat?
    private var plays: [PlayedCard] = []
    private var isRedealt = false
    private var returnedCards: CardSet?
    private var hasTwoPlayers = false
    /// Whether a player kept the first card of a draw, by the size of the stock after it.
    private var draws: [Int: Bool] = [:]

    /// The cards from which the hakem names the trump.
    private static let firstCards = 5

    init(_ deal: JSONValue, hakem: Seat?, match: Int) throws(Fault) {
        guard let hand = deal["hand"]?.int, UInt32(exactly: hand) != nil,
            let text = deal["commitment"]?.string,
            let commitment = Hex.decode(text)
        else { throw .malformed(event: "deal") }
        self.match = match
        self.hand = hand
        self.commitment = commitment
        self.hakem = hakem
    }

    /// The hand of a state in which the hakem has not chosen yet. A hand that was dealt anew after
    /// a restart has no event `deal`.
    init?(state: JSONValue, match: Int) {
        guard state["phase"] == "choosing_trump",
            let deal = try? Self(
                state, hakem: state["hakem"]?.int.flatMap { Seat($0) }, match: match)
        else { return nil }
        self = deal
        isRedealt = state["redealt"] == true
        hasTwoPlayers = state["seats"]?.array?.count == 2
    }

    /// The hand after a client got a whole state instead of the events that it missed; nil if the
    /// hand ended meanwhile.
    func continued(by state: JSONValue, inMatch match: Int) -> CommittedDeal? {
        guard match == self.match, state["hand"]?.int == hand else { return nil }
        var deal = self
        deal.isRedealt = state["redealt"] == true
        deal.hasTwoPlayers = state["seats"]?.array?.count == 2
        return deal
    }

    mutating func record(_ event: JSONValue) throws(Fault) {
        switch event["type"]?.string {
        case "played":
            guard let seat = event["seat"]?.int.flatMap({ Seat($0) }),
                let card = event["card"]?.string.flatMap({ Card($0) })
            else { throw .malformed(event: "played") }
            plays.append(PlayedCard(seat: seat, card: card))
        case "redeal":
            guard let cards = event["cards"]?.array else { throw .malformed(event: "redeal") }
            isRedealt = true
            returnedCards = CardSet(cards.compactMap { $0.string.flatMap { Card($0) } })
        case "drew":
            guard let stock = event["stock"]?.int, let isKept = event["kept"]?.bool else {
                throw .malformed(event: "drew")
            }
            hasTwoPlayers = true
            draws[stock] = isKept
        default: break
        }
    }

    /// Checks the hand against its event `hand`.
    func check(against event: JSONValue) throws(Fault) -> SavedHands.Verdict {
        guard let reveal = event["reveal"], let text = reveal["seed"]?.string,
            let seed = Hex.decode(text).flatMap({ Seed(bytes: $0) }),
            let room = reveal["room"]?.string.flatMap({ RoomCode($0) }),
            let shown = reveal["hand"]?.int
        else { throw .malformed(event: "hand") }
        guard shown == hand else { throw .anotherHand(promised: hand, shown: shown) }
        let deal: DealVerification
        do throws(DealVerification.Mismatch) {
            deal = try DealVerification(commitment: commitment, seed: seed, room: room, hand: hand)
        } catch { throw .broken(hand: hand) }
        let players = hasTwoPlayers ? 2 : event["score"]?.array?.count == 3 ? 3 : 4
        let variant = Variant(HouseRules(players: players))
        if let returnedCards,
            returnedCards != CardSet(Shuffle.deck(from: seed, variant: variant)[..<Self.firstCards])
        {
            throw .foreignRedeal(hand: hand)
        }
        let deck = Shuffle.deck(from: seed, variant: variant, isRedeal: isRedealt)
        guard let hakem else { return .init(hand: hand, deck: deck, playsChecked: 0, match: match) }
        guard hakem.index < players else { throw .malformed(event: "hakem") }
        let hands = variant.seats.map { seat in
            deal.cards(of: seat, hakem: hakem, variant: variant, isRedeal: isRedealt)
                .union(drawnCards(from: deck, byHakem: seat == hakem))
        }
        for play in plays
        where play.seat.index >= players || !hands[play.seat.index].contains(play.card) {
            throw .foreignCard(hand: hand, seat: play.seat.index, card: play.card.description)
        }
        return .init(hand: hand, deck: deck, playsChecked: plays.count, match: match)
    }

    /// The cards that one of two players took from the stock. Of a draw that the file lacks, both
    /// cards count.
    private func drawnCards(from deck: [Card], byHakem: Bool) -> CardSet {
        guard hasTwoPlayers else { return CardSet() }
        var cards = CardSet()
        for top in stride(from: 2 * Self.firstCards + (byHakem ? 0 : 2), to: deck.count, by: 4) {
            let isKept = draws[deck.count - top - 2]
            if isKept != false { cards.insert(deck[top]) }
            if isKept != true { cards.insert(deck[top + 1]) }
        }
        return cards
    }
}
