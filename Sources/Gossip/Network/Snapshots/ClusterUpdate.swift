/// The changes that one turn of the gossip event loop has made, as subscribers receive them.
public struct ClusterUpdate: Sendable {
    public let snapshot: ClusterSnapshot
    /// In the order in which they happened. Empty in the first update of a subscriber.
    public let events: [ClusterEvent]
    /// The keys that this node accepts.
    public let keyring: Keyring
}
