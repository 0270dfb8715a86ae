/// The data with which a node introduces itself on its links.
public struct LinkIdentity: Sendable {
    public var name: String
    public var cluster: String
    /// The instance number of this process (`Incarnation.instance`).
    public var instance: UInt64
    public var purpose: LinkPurpose
    /// The number of the event loop that the hub runs on.
    public var loop: UInt16
    public var protocols: ProtocolRange
    /// All hubs of a node should have the same.
    public var logThrottle = LinkLogThrottle()

    public init(
        name: String, cluster: String, instance: UInt64, purpose: LinkPurpose = .node,
        loop: UInt16 = 0, protocols: ProtocolRange = .ours
    ) {
        self.name = name
        self.cluster = cluster
        self.instance = instance
        self.purpose = purpose
        self.loop = loop
        self.protocols = protocols
    }
}
