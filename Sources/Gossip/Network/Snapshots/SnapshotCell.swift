internal import Synchronization

/// Holds the current snapshot for other threads.
final class SnapshotCell: Sendable {
    private let content: Mutex<(ClusterSnapshot, GossipCounters)>

    init(_ snapshot: ClusterSnapshot) {
        content = Mutex((snapshot, GossipCounters()))
    }

    var snapshot: ClusterSnapshot { content.withLock { $0.0 } }
    var counters: GossipCounters { content.withLock { $0.1 } }

    func set(_ snapshot: ClusterSnapshot) { content.withLock { $0.0 = snapshot } }
    func set(_ counters: GossipCounters) { content.withLock { $0.1 = counters } }
}
