package import Core

/// An observation on a link that lets gossip react sooner than its own timers would.
package enum GossipHint: Equatable, Sendable {
    case alive(NodeID)
    /// Probe the node now, because it may have died.
    case probe(NodeID)
    case fetchView(UInt64, from: NodeID)
}
