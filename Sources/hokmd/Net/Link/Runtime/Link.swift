public import Core
public import Gossip

/// An established link.
public struct Link: Equatable, Sendable {
    public enum Direction: String, Sendable {
        case dialled
        case accepted
    }

    public let id: LinkID
    public let direction: Direction
    /// The peer's hello, with its name and purpose.
    public let peer: Hello
    /// The version of the link protocol that both sides use.
    public let version: UInt16

    public var node: NodeID { peer.node }
}

/// A link, as reported in an event. In a module that imports this one, the name `Link` means the
/// module.
public typealias NodeLink = Link

/// The events that a hub reports to its owner, on its event loop.
public enum LinkEvent {
    case up(Link)
    /// An established link has ended, and the frames sent on it may not have arrived. Gossip should
    /// probe the node, unless the ending is `closed` or `superseded`.
    case down(Link, LinkEnding)
    /// No link was established, because the peer has no protocol version in common with this node.
    case incompatible(peer: String, ours: ProtocolRange, theirs: ProtocolRange)
    /// The servers to which this hub has no working link have changed to these.
    case broken([BrokenLink])
}
