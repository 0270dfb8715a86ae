public import Core
internal import Gossip
public import NIOCore

/// Identifies one link of a hub. A hub never uses an ID twice.
public struct LinkID: Hashable, Sendable {
    public let rawValue: UInt64

    public init(_ rawValue: UInt64) { self.rawValue = rawValue }
}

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

/// The events that a hub reports to its owner, on its event loop.
public enum LinkEvent {
    case up(Link)
    /// An established link has ended, and the frames sent on it may not have arrived. Gossip should
    /// probe the node, unless the ending is `closed` or `superseded`.
    case down(Link, LinkEnding)
    /// A frame. The payload is valid only during the call, so copy it to keep it.
    case frame(FrameType, ByteBuffer, on: LinkID, from: NodeID)
}

/// The data with which a node introduces itself on its links.
public struct LinkIdentity: Equatable, Sendable {
    public var name: String
    public var cluster: String
    /// The instance number of this process (`Incarnation.instance`).
    public var instance: UInt64
    public var purpose: LinkPurpose
    /// The number of the event loop that the hub runs on.
    public var loop: UInt16
    public var protocols: ProtocolRange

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

/// Counters of a hub's links, for metrics.
public struct LinkCounters: Equatable, Sendable {
    public var dialled: UInt64 = 0
    public var accepted: UInt64 = 0
    public var up: UInt64 = 0
    public var down: UInt64 = 0
    /// Outgoing attempts that failed.
    public var failed: UInt64 = 0
    /// Incoming attempts that failed: this node refused them, or the peer disconnected.
    public var refused: UInt64 = 0
    /// Those of `refused` that were closed at once because there were too many.
    public var refusedCrowd: UInt64 = 0
    public var silent: UInt64 = 0
    public var overflowed: UInt64 = 0
    public var framesSent: UInt64 = 0
    public var bytesSent: UInt64 = 0
    public var framesReceived: UInt64 = 0
    public var bytesReceived: UInt64 = 0
    /// Frames that were not sent because there was no link.
    public var framesUnsent: UInt64 = 0
    /// Flushes. Each writes the frames of one tick to one link.
    public var flushes: UInt64 = 0

    public init() {}
}
