public import Core
public import Keys

/// The settings that `SWIM` gets at its start.
public struct SWIMConfiguration: Sendable {
    /// Unique in the cluster, at most `GossipLimits.nameBytesMax` bytes.
    public var name: String
    /// The cluster's name. Packets of other clusters are rejected even if they use the same key.
    public var cluster: String
    /// The address at which other nodes reach this one.
    public var address: Address
    /// This instance of the node: the wall-clock time of its start in microseconds.
    public var instance: UInt64
    public var metadata: Metadata
    public var keyring: Keyring
    public var timing = Timing()

    public init(
        name: String, cluster: String, address: Address, instance: UInt64,
        metadata: Metadata = Metadata(), keyring: Keyring
    ) {
        precondition(name.utf8.count <= GossipLimits.nameBytesMax, "a name has at most 63 bytes")
        self.name = name
        self.cluster = cluster
        self.address = address
        self.instance = instance
        self.metadata = metadata
        self.keyring = keyring
    }
}
