import Game
import JSON

/// Checks saved hands: whether each one was dealt from the deck that the server had committed to.
enum SavedHands {
    enum Fault: Error, Equatable, CustomStringConvertible {
        case malformed(event: String)
        /// The revealed seed does not match the commitment.
        case broken(hand: Int)
        case anotherHand(promised: Int, shown: Int)
        /// A seat played a card that this deal did not give to it.
        case foreignCard(hand: Int, seat: Int, card: String)

        var description: String {
            switch self {
            case .malformed(let event): "a `\(event)` event is malformed"
            case .broken(let hand): "hand \(hand): the seed is not the one that was promised"
            case .anotherHand(let promised, let shown):
                "hand \(promised) was dealt and hand \(shown) was shown"
            case .foreignCard(let hand, let seat, let card):
                "hand \(hand): seat \(seat) played \(card), which the deck did not give it"
            }
        }
    }

    /// The result for a hand that was dealt as promised.
    struct Verdict: Equatable, CustomStringConvertible {
        var hand: Int
        var deck: [Card]
        var playsChecked: Int

        var description: String {
            let cards = deck.map(\.description).joined(separator: " ")
            return "hand \(hand): dealt as promised, \(playsChecked) plays agree\n  deck: \(cards)"
        }
    }

    private struct CommittedDeal {
        var hand: Int
        var commitment: [UInt8]
        var hakem: Seat?
        var plays: [PlayedCard] = []
    }

    static func verify(_ events: [JSONValue]) throws(Fault) -> [Verdict] {
        var verdicts: [Verdict] = []
        var committed: CommittedDeal?
        var hakem: Seat?
        for event in events {
            switch event["type"]?.string {
            case "hakem": hakem = seat(event["seat"])
            case "deal":
                guard let hand = event["hand"]?.int, let text = event["commitment"]?.string,
                    let commitment = Hex.decode(text)
                else { throw .malformed(event: "deal") }
                committed = CommittedDeal(hand: Int(hand), commitment: commitment, hakem: hakem)
            case "played":
                guard let seat = seat(event["seat"]),
                    let card = event["card"]?.string.flatMap({ Card($0) })
                else { throw .malformed(event: "played") }
                committed?.plays.append(PlayedCard(seat: seat, card: card))
            case "hand":
                guard let kept = committed else { continue }
                verdicts.append(try check(kept, against: event))
                committed = nil
            default: continue
            }
        }
        return verdicts
    }

    private static func seat(_ value: JSONValue?) -> Seat? {
        value?.int.flatMap { Seat(Int($0)) }
    }

    private static func check(
        _ committed: CommittedDeal, against event: JSONValue
    ) throws(Fault) -> Verdict {
        guard let reveal = event["reveal"], let text = reveal["seed"]?.string,
            let seed = Hex.decode(text).flatMap({ Seed(bytes: $0) }),
            let room = reveal["room"]?.string.flatMap({ RoomCode($0) }),
            let hand = reveal["hand"]?.int
        else { throw .malformed(event: "hand") }
        guard hand == Int64(committed.hand) else {
            throw .anotherHand(promised: committed.hand, shown: Int(hand))
        }
        let deal: DealVerification
        do throws(DealVerification.Mismatch) {
            deal = try DealVerification(
                commitment: committed.commitment, seed: seed, room: room, hand: committed.hand)
        } catch { throw .broken(hand: committed.hand) }
        guard let hakem = committed.hakem else {
            return Verdict(hand: committed.hand, deck: deal.deck, playsChecked: 0)
        }
        for play in committed.plays
        where !deal.cards(of: play.seat, hakem: hakem).contains(play.card) {
            throw .foreignCard(
                hand: committed.hand, seat: play.seat.index, card: play.card.description)
        }
        return Verdict(hand: committed.hand, deck: deal.deck, playsChecked: committed.plays.count)
    }
}
