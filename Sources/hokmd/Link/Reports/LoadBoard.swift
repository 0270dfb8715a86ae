public import Core
internal import Gossip
internal import Synchronization

/// Stores the latest load report of each server in the cluster. The event loops that receive the
/// reports write them once a second; any thread may read them.
public final class LoadBoard: Sendable {
    /// The load reports for this node's scaler.
    public let figures = FigureBoard()
    private let loads = Mutex<[NodeID: (load: ServerLoad, at: ContinuousClock.Instant)]>([:])
    private let digests = Mutex<[NodeID: NodeDigest]>([:])

    public init() {}

    public func note(_ load: ServerLoad, of node: NodeID) {
        let now = ContinuousClock.now
        loads.withLock { $0[node] = (load, now) }
        digests.withLock { $0.merge(load.digests) { $1 } }
    }

    public subscript(node: NodeID) -> ServerLoad? { loads.withLock { $0[node]?.load } }

    /// The latest status of a node of any kind, as forwarded by a server.
    public func digest(of node: NodeID) -> NodeDigest? { digests.withLock { $0[node] } }

    /// Returns the server's load, unless the report is older than `time`.
    public func load(of node: NodeID, within time: Duration) -> ServerLoad? {
        let now = ContinuousClock.now
        return loads.withLock { loads in
            guard let (load, at) = loads[node], now - at <= time else { return nil }
            return load
        }
    }
}
