public import Link

/// A frame from the lobby to a gateway.
public struct LobbyEffect: Equatable, Sendable {
    public var gateway: GatewayID
    public var frame: RoomFrame

    public init(_ gateway: GatewayID, _ frame: RoomFrame) {
        self.gateway = gateway
        self.frame = frame
    }
}
