public import Gossip

/// The events that a hub reports to its owner, on its event loop.
public enum LinkEvent {
    case up(Link)
    /// An established link has ended, and the frames sent on it may not have arrived. Gossip should
    /// probe the node, unless the ending is `closed` or `superseded`.
    case down(Link, LinkEnding)
    /// No link was established, because the peer has no protocol version in common with this node.
    case incompatible(peer: String, ProtocolRange)
    /// The servers to which this hub has no working link have changed to these.
    case broken([BrokenLink])
}
