public import Core
internal import Gossip
public import Link

/// Sends the frames of a gateway's event loop to the servers, once per tick.
///
/// Called on that loop. An implementation MUST keep the order of the frames to one server, or
/// report the link as down.
public protocol ServerPort {
    func send(_ frames: [GatewayFrame], to node: NodeID)
}

/// Sends frames to the rooms of the same process. This server is always reachable.
public struct InProcessServer: ServerPort {
    private let rooms: any RoomsPort
    private let gateway: GatewayID

    public init(rooms: any RoomsPort, gateway: GatewayID) {
        self.rooms = rooms
        self.gateway = gateway
    }

    public func send(_ frames: [GatewayFrame], to node: NodeID) {
        rooms.send(frames, from: gateway)
    }
}
