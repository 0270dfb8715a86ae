internal import Game
internal import Link

/// A session that receives a room's events.
struct RoomMember: Equatable {
    var gateway: GatewayID
    var session: SessionID
    var viewer: Viewer

    var seat: Seat? {
        switch viewer {
        case .seat(let seat): seat
        case .spectator: nil
        }
    }
}
