/// The types of the frames that nodes exchange, apart from those that maintain the link.
extension FrameType {
    /// From a gateway's event loop to a server: a batch of `GatewayFrame`.
    public static let sessions = FrameType(rawValue: 16)
    /// From a server to a gateway's event loop: a batch of `RoomFrame`.
    public static let rooms = FrameType(rawValue: 17)
    /// Between servers: a batch of `PeerFrame`.
    public static let peers = FrameType(rawValue: 18)
    /// From a server to all nodes that are linked to it: a `NodeReport.Load`.
    public static let load = FrameType(rawValue: 19)
    /// From a balancer to a server, and from a server to the scalers: a node's `NodeReport`.
    public static let nodeReport = FrameType(rawValue: 20)
    /// From a scaler through servers to the other scalers: a `ScalerMessage`.
    public static let scaler = FrameType(rawValue: 21)
    /// From a scaler to a server: its `ServerWeight`.
    public static let weight = FrameType(rawValue: 22)
    /// Between any two nodes, from version 2 of the protocol on: a `QueryFrame`.
    static let query = FrameType(rawValue: 23)
}
