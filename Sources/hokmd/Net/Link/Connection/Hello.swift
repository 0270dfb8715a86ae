public import Core
public import Gossip

/// The first frame in each direction, with which a node introduces itself.
///
/// Its first fields never change, so that nodes without a common version can still report the
/// problem. Unknown fields at the end are skipped.
public struct Hello: Equatable, Sendable {
    public var protocols: ProtocolRange
    public var cluster: String
    public let name: String
    /// Derived from the name.
    public let node: NodeID
    /// The instance number of the node's process (`Incarnation.instance`).
    public var instance: UInt64
    /// The number of the newest view that the node knows.
    public var view: UInt64
    public var purpose: LinkPurpose
    /// The number of the node's event loop that uses the link.
    public var loop: UInt16
    public var capabilities = Capabilities.ours

    static let magic: UInt32 = 0x4B4C_4B48
    static let clusterBytesMax = 255
    /// A hello is padded to more than a jumbo frame, so that no link comes up over a path that
    /// loses large packets. It would break with the first large frame, again and again.
    private static let padding = [UInt8](repeating: 0, count: 9_216)

    public init(
        protocols: ProtocolRange = .ours, cluster: String, name: String, instance: UInt64,
        view: UInt64 = 0, purpose: LinkPurpose = .node, loop: UInt16 = 0
    ) {
        precondition(name.utf8.count <= GossipLimits.nameBytesMax, "a node name is too long")
        precondition(cluster.utf8.count <= Hello.clusterBytesMax, "a cluster's name is too long")
        self.protocols = protocols
        self.cluster = cluster
        self.name = name
        self.node = NodeID(name: name)
        self.instance = instance
        self.view = view
        self.purpose = purpose
        self.loop = loop
    }

    public func encode(into writer: inout WireWriter) {
        writer.fixed(Hello.magic)
        writer.fixed(protocols.oldest)
        writer.fixed(protocols.newest)
        writer.text(cluster)
        writer.text(name)
        writer.fixed(instance)
        writer.fixed(view)
        writer.byte(purpose.rawValue)
        writer.fixed(loop)
        writer.bytes(Self.padding)
        writer.varint(capabilities.rawValue)
    }

    @_lifetime(reader: copy reader)
    public init(from reader: inout WireReader) throws(WireError) {
        guard try reader.fixed(UInt32.self) == Hello.magic else { throw .badValue }
        let oldest: UInt16 = try reader.fixed()
        let newest: UInt16 = try reader.fixed()
        guard oldest <= newest else { throw .badValue }
        self.init(
            protocols: ProtocolRange(oldest...newest),
            cluster: try reader.text(maxBytes: Hello.clusterBytesMax),
            name: try reader.text(maxBytes: GossipLimits.nameBytesMax),
            instance: try reader.fixed(),
            view: try reader.fixed(), purpose: LinkPurpose(rawValue: try reader.byte()),
            loop: try reader.fixed())
        // The hello of an incompatible release may end here.
        if reader.remaining > 0 { try reader.skip(try reader.count(max: .max)) }
        capabilities =
            reader.remaining > 0 ? Capabilities(rawValue: try reader.varint()) : []
    }
}

/// The purpose of a link. It tells the accepting node which frames to expect.
public struct LinkPurpose: RawRepresentable, Hashable, Sendable {
    public let rawValue: UInt8

    public init(rawValue: UInt8) { self.rawValue = rawValue }

    /// Between servers: rooms and views.
    public static let node = LinkPurpose(rawValue: 1)
    /// From one event loop of a gateway: players' sessions.
    public static let gateway = LinkPurpose(rawValue: 2)
    public static let scaler = LinkPurpose(rawValue: 3)
    /// From a node that can be a replica of the store.
    public static let store = LinkPurpose(rawValue: 5)

    /// Such links have a hub of their own, beside the other one of their event loop.
    public var isOfDisk: Bool { self == .store }
}
