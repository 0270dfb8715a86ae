internal import Core
internal import Game
internal import Link
internal import PlayerProtocol
internal import RoomMessages

/// A session's request for a place in a room, until the room answers.
struct AttachRequest {
    var room: RoomCode
    var attach: Attach
    var reply: SessionState.Reply
    var attempt: ConnectAttempt
    /// The owner of the room when the session first asked for it.
    var firstOwner: ServerInstance?
    /// The servers that had no free seat for a new room.
    var full: Set<NodeID> = []
    /// The request that the lobby has answered with this room, if it has.
    var origin: LobbyRequest.Origin?
    /// Inputs that arrived before the room's answer. They are sent to the room after it, or
    /// refused if the session gets no seat.
    var pending = PendingInputs()

    /// The player's name, if the lobby assigned this room.
    var nameInLobby: String? {
        switch attach {
        case .quick(let name, _), .matched(let name, _, _): name
        case .create, .join, .resume, .watch, .replace, .rejoin: nil
        }
    }

    func frame(of session: SessionID, _ profile: ClientProfile, _ confirmation: Confirmation)
        -> GatewayFrame
    {
        var profile = profile
        profile.confirmation = confirmation
        profile.user = profile.user.map(confirmation.readable)
        return .attach(session, id: reply.id, room, attach, profile)
    }

    /// Releases a seat that the session may have been given and that the player was never told of.
    /// A player who resumed a seat has its token and keeps the seat.
    func release(_ session: SessionID, effects: inout [SessionEffect]) {
        let asked = attempt.asked
        switch attach {
        case .create, .join, .quick, .matched:
            // The room keeps the seat that `quick` reserved until it receives an attach or a
            // withdrawal.
            if asked != nil || attempt.mayHaveBeenApplied || attach.isFromLobby {
                effects.append(.withdraw(room))
            }
        case .resume, .watch, .replace, .rejoin:
            if let asked { effects.append(.toServer(asked, .detach(session, room))) }
        }
    }

    /// Asks for a new room under another code.
    mutating func startOver(in code: RoomCode) {
        room = code
        attempt.askAgain()
    }
}
