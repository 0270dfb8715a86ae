public import Core

/// A message between a server and a node with a disk. Commands and replies are valid only in the view of their
/// batch, and only on the link that carried them.
public enum StoreFrame: Equatable, Sendable {
    // From a server.

    case command(UInt64, StoreCommand)
    /// The nodes with disks that are linked to the server.
    case peers([NodeID])
    /// The cluster stops, and all rooms that the server owns in this view are stored exactly.
    case flushed

    // From the primary.

    /// The sender takes commands in this view.
    case primary(PrimaryState)
    case reply(UInt64, StoreReply)
    /// Asks the owner of an order's room to store a result if the room is lost.
    case check(id: String, RoomID)

    /// A message between two nodes with disks. The server replaces the receiver by the sender.
    case relayed(peer: NodeID, [UInt8])
}

public struct PrimaryState: Equatable, Sendable {
    /// Whether the last replicas are stopping.
    public var isStopping = false
    /// Whether all servers that own rooms have sent `flushed`, so that none needs a successor any more.
    public var isFlushed = false
    /// See `SiteStatus.isFull`.
    public var isFull = false

    public init() {}
}
