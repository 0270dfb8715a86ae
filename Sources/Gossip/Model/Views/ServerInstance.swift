public import Core

/// One run of a server. A restarted server has lost its rooms, so it counts as another one.
public struct ServerInstance: Hashable, Comparable, Sendable {
    public let id: NodeID
    /// When the server started (`Incarnation.instance`).
    public let instance: UInt64

    public init(id: NodeID, instance: UInt64) {
        self.id = id
        self.instance = instance
    }

    public func _rawHashValue(seed: Int) -> Int {
        (id.rawValue ^ instance).plainHash(seed: seed)
    }

    public static func < (one: ServerInstance, other: ServerInstance) -> Bool {
        (one.id, one.instance) < (other.id, other.instance)
    }
}

extension View.Server {
    public var serverInstance: ServerInstance { ServerInstance(id: id, instance: instance) }
}

extension ServerInstance {
    package func write(to writer: inout WireWriter) {
        writer.fixed(id.rawValue)
        writer.varint(instance)
    }

    @_lifetime(reader: copy reader)
    package init(from reader: inout WireReader) throws(WireError) {
        self.init(id: NodeID(rawValue: try reader.fixed()), instance: try reader.varint())
    }
}
