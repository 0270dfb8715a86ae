internal import Game
internal import PlayerProtocol

// What a node with version 1 of the link protocol can read. It closes a link on anything else.

extension Attach {
    /// The request without the options of level 2; `nil` if that would change the rules of play.
    public var atLevel1: Attach? {
        guard case .create(let name, var options) = self else { return self }
        guard options.houseRules.isStandard else { return nil }
        options.isHosted = false
        options.hasStandIn = false
        return .create(name: name, options)
    }
}

extension RoomFrame {
    /// The frame with `room_full` instead of a reason for refusal that level 1 does not have.
    public var atLevel1: RoomFrame {
        guard case .refused(let session, let code) = self else { return self }
        switch code {
        case .badMessage, .noSuchRoom, .roomFull, .seatTaken, .badToken, .stale, .matchOver,
            .overloaded, .unavailable:
            return self
        default: return .refused(session, .roomFull)
        }
    }
}
