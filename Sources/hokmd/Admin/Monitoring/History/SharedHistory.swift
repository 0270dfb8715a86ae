package import Gossip
package import Link
internal import Platform
internal import Synchronization

/// The `LocalHistory` of this process, for all threads.
package final class SharedHistory: Sendable {
    private let node: String
    private let began = ContinuousClock.now
    private let state = Mutex(LocalHistory())

    package init(node: String) { self.node = node }

    package var uptime: Duration { ContinuousClock.now - began }

    /// Reads the history, which must not take long.
    package func read<Value: Sendable>(_ body: (LocalHistory) -> Value) -> Value {
        state.withLock { body($0) }
    }

    func restore(_ history: LocalHistory) { state.withLock { $0 = history } }

    /// Adds a sample, and returns an outage that it has found. Call it once a second.
    package func record(_ snapshot: ClusterSnapshot, _ reports: ReportStore) -> Outage? {
        let now = Int(SystemClock.nanoseconds / 1_000_000_000)
        return state.withLock { $0.record(snapshot, reports, uptime: uptime, at: now) }
    }

    /// The cluster's last hour, as JSON.
    package var lastHour: [UInt8] { read(\.live).json(source: node, startedAt: startedAt) }

    /// This node's last hour or day, as JSON.
    package func ofNode(isLive: Bool) -> [UInt8] {
        read(\.own).json(isLive: isLive, source: node, startedAt: startedAt)
    }

    /// In seconds since 1970.
    private var startedAt: Int {
        Int((.nanoseconds(SystemClock.nanoseconds) - uptime) / .seconds(1))
    }
}
