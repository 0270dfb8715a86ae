/// A mistake of the server: a message to one of the viewers that breaks the protocol or the rules
/// of the game.
public struct Fault: Codable, Equatable, Sendable, CustomStringConvertible {
    /// The requirement that was broken.
    public enum Requirement: String, Codable, Sendable, CaseIterable {
        /// A frame is not a JSON object, or a field is missing or has the wrong type.
        case malformed
        /// The version did not increase from one frame of a viewer to the next.
        case versionOrder
        /// Another event had to come at this point, or a frame ends in the middle of a move.
        case eventOrder
        /// This viewer did not get the events of a version that others got.
        case missedFrame
        /// This viewer got events of a version at which no other viewer got any.
        case extraFrame
        /// This viewer received other events for a version than the other viewers did.
        case differingEvents
        /// A player got cards of another player, or cards that contradict earlier events.
        case privateCards
        /// A card is in a field that must not have one.
        case leak
        /// The hakem did not get five cards first, or a player did not get the rest after the
        /// trump.
        case dealing
        /// A player who holds a card of the suit led played another suit.
        case followSuit
        /// A player played a card that this player does not hold.
        case notInHand
        /// A card was played twice in one hand.
        case cardTwice
        case trickWinner
        /// The number of tricks is wrong.
        case trickCount
        /// The winner, points, kot or score of a hand is wrong.
        case handResult
        /// A match ended too early, too late or with the wrong winner.
        case matchResult
        /// The draw for the first hakem does not go from seat to seat until the first ace.
        case hakemDraw
        /// A later hand has the wrong hakem.
        case hakemRotation
        case handNumber
        /// The wrong seat acted, or the turn has the wrong number.
        case turn
        /// The time for a turn is longer than the protocol allows.
        case deadline
        case trump
        /// A call without a trump or a new deal that the table's rules do not allow.
        case houseRule
        /// With two players: a discard or a draw moved the wrong cards, or the stock is miscounted.
        case stock
        case commitment
        case reveal
        case seating
        /// Seats or options changed although they are locked.
        case seatsLocked
        /// The seat that a viewer was given is not the one where the events show that player.
        case ownSeat
        /// A viewer got the cards of two seats in one match.
        case twoHands
        /// The host is no player, or a request that only the host may make was accepted from another
        /// viewer.
        case host
        /// A rematch came at the wrong time, or has the wrong number.
        case rematch
        /// A replay differs from the hand that was played.
        case replay
        /// The state in a `joined` contradicts the events so far.
        case stateDiffers
        /// A hand was dealt anew, although the caller allows no new deal.
        case newDeal
        /// A `joined` has wrong or missing fields, or came at the wrong time.
        case joining
        /// A request got no reply or two, or a reply refers to no request.
        case reply
        /// An `ok` came before the events of its version.
        case okBeforeFrame
        /// An `ok` confirms a move that is in no event.
        case okWithoutMove
        /// The error code does not apply to the request.
        case wrongRefusal
    }

    public let requirement: Requirement
    /// The number of the viewer who received the message.
    public let viewer: Int
    /// The version of the frame. For a message without one, the version of the viewer's last frame.
    public let version: Int
    public let detail: String

    public var description: String {
        "viewer \(viewer) at version \(version): \(requirement.rawValue): \(detail)"
    }
}

/// A broken requirement, before the referee adds the viewer and the version to make it a `Fault`.
struct Finding: Equatable {
    let requirement: Fault.Requirement
    let detail: String

    init(_ requirement: Fault.Requirement, _ detail: String) {
        self.requirement = requirement
        self.detail = detail
    }
}

extension [Finding] {
    mutating func add(_ requirement: Fault.Requirement, _ detail: String) {
        append(Finding(requirement, detail))
    }
}
