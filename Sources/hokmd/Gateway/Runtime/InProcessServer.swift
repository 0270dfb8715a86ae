public import Core
public import Link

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
