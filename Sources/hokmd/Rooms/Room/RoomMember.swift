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

extension [RoomMember] {
    func first(_ gateway: GatewayID, _ session: SessionID) -> RoomMember? {
        first { $0.session == session && $0.gateway == gateway }
    }

    /// Passes each gateway with the sessions of its members, in the order of their first members.
    func forEachGateway(_ body: (GatewayID, [SessionID]) -> Void) {
        for first in indices {
            let gateway = self[first].gateway
            guard firstIndex(where: { $0.gateway == gateway }) == first else { continue }
            var sessions: [SessionID] = []
            sessions.reserveCapacity(count - first)
            for member in self where member.gateway == gateway { sessions.append(member.session) }
            body(gateway, sessions)
        }
    }
}
