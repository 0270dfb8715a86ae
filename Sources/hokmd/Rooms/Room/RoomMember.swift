internal import Game
internal import Link

/// A session that receives a room's events.
struct RoomMember: Equatable {
    var gateway: GatewayID
    var session: SessionID
    var viewer: Viewer
    /// The level of the protocol that both the client and the room have.
    var level = 1

    var seat: Seat? {
        switch viewer {
        case .seat(let seat): seat
        case .spectator: nil
        }
    }
}
