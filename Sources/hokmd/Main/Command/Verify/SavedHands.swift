import Game
import JSON

/// Checks saved hands: whether each one was dealt from the deck that the server had committed to.
struct SavedHands {
    enum Fault: Error, Equatable, CustomStringConvertible {
        case malformed(event: String)
        /// The revealed seed does not match the commitment.
        case broken(hand: Int)
        case anotherHand(promised: Int, shown: Int)
        /// A seat played a card that this deal did not give to it.
        case foreignCard(hand: Int, seat: Int, card: String)
        /// The cards that the hakem gave back for a new deal are not the first five of the deck.
        case foreignRedeal(hand: Int)
        /// A fault in a later match of the table.
        indirect case inRematch(Int, Fault)

        var description: String {
            switch self {
            case .malformed(let event): "a `\(event)` event is malformed"
            case .broken(let hand): "hand \(hand): the seed is not the one that was promised"
            case .anotherHand(let promised, let shown):
                "hand \(promised) was dealt and hand \(shown) was shown"
            case .foreignCard(let hand, let seat, let card):
                "hand \(hand): seat \(seat) played \(card), which the deck did not give it"
            case .foreignRedeal(let hand):
                "hand \(hand): the hakem gave back cards that the deck did not give"
            case .inRematch(let match, let fault): "match \(match), \(fault)"
            }
        }
    }

    /// The result for a hand that was dealt as promised.
    struct Verdict: Equatable, CustomStringConvertible {
        var hand: Int
        var deck: [Card]
        var playsChecked: Int
        var match = 1

        var description: String {
            let cards = deck.map(\.description).joined(separator: " ")
            return (match > 1 ? "match \(match), " : "")
                + "hand \(hand): dealt as promised, \(playsChecked) plays agree\n  deck: \(cards)"
        }
    }

    private(set) var verdicts: [Verdict] = []
    private var committed: CommittedDeal?
    private var hakem: Seat?
    private var match = 1

    mutating func verify(_ event: JSONValue) throws(Fault) {
        do throws(Fault) {
            switch event["type"]?.string {
            case "rematch": match = event["match"]?.int ?? match
            case "replay":
                match = event["match"]?.int ?? match
                let events = event["events"]?.array ?? []
                let count = verdicts.count + events.count { $0["type"] == "hand" }
                for each in events { try verify(each) }
                // A client may have missed a deal, but a replay has all of its hand.
                guard verdicts.count >= count else { throw .malformed(event: "replay") }
            case "joined":
                guard let state = event["state"], !state.isNull else { return }
                match = state["match"]?.int ?? 1
                committed =
                    committed?.continued(by: state, inMatch: match)
                    ?? CommittedDeal(state: state, match: match)
            case "hakem": hakem = event["seat"]?.int.flatMap { Seat($0) }
            case "deal": committed = try CommittedDeal(event, hakem: hakem, match: match)
            case "match" where event["conceded"] == true, "hand":
                if let committed { verdicts.append(try committed.check(against: event)) }
                committed = nil
            default: try committed?.record(event)
            }
        } catch {
            if case .inRematch = error { throw error }
            throw match > 1 ? .inRematch(match, error) : error
        }
    }
}
