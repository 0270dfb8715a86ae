public import ClusterModel
public import Core
public import StoreMessages

/// What the caller of `StoreNode` has to carry out.
public enum StoreEffect: Equatable, Sendable {
    case send(FrameBatch<StoreFrame>, on: LinkID)
    /// Pass this to the `StoreDisk` after all earlier jobs, and its result to `finished`.
    case run(DiskJob)
    /// Post this to the site, and then call `delivered`.
    case deliver(SiteEntry)
    /// Pass this to the voters.
    case request(ReplicaRequest)
    /// Keep a link to exactly these servers from now on. The node's own may be among them.
    case link(to: Set<NodeID>)
    /// That node has a newer view.
    case fetchView(UInt64, from: NodeID)
    /// Answers `submit`. Without a reply, the command may or may not have been carried out.
    case answered(UInt64, StoreReply?)
}

/// A node's part in the store, for reports and alarms.
public struct StoreStatus: Equatable, Sendable {
    public var isListed = false
    public var isPrimary = false
    /// The view in which this node takes commands; nil if it takes none.
    public var servingView: UInt64?
    /// Nil unless this node is a primary that can't commit.
    public var stall: StoreStall?
    /// The disks that are catching up, and those that have failed lately.
    public var learners: [NodeID] = []
    public var failed: [NodeID] = []
    public var site = SiteStatus()

    public init() {}
}

/// Why a primary can't commit.
public struct StoreStall: Equatable, Sendable {
    enum Phase: Equatable {
        /// - Parameter hasSource: whether a disk has answered from which the store may continue.
        case settling(hasSource: Bool)
        /// - Parameter resynced: the disks whose resyncs are under way.
        case committing(resynced: [NodeID])
        case database
    }

    let phase: Phase
    /// The nodes that have not answered.
    let awaited: [NodeID]
    /// The nodes whose calls have failed or timed out lately.
    var failed: [NodeID] = []
    /// The nodes in `awaited` and `failed` to which no server relays messages.
    var unlinked: [NodeID] = []
}
