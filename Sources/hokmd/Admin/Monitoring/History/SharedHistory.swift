package import Gossip
internal import JSON
package import Link
internal import Platform
internal import Synchronization

/// The `LocalHistory` of this process, for all threads.
package final class SharedHistory: Sendable {
    private let node: String
    private let began = ContinuousClock.now
    private let beganAt = Duration.nanoseconds(SystemClock.nanoseconds)
    private let state = Mutex(LocalHistory())

    package init(node: String) { self.node = node }

    package var uptime: Duration { ContinuousClock.now - began }

    /// Reads the history, which must not take long.
    package func read<Value: Sendable>(_ body: (LocalHistory) -> Value) -> Value {
        state.withLock { body($0) }
    }

    func restore(_ body: (inout LocalHistory) -> Void) { state.withLock { body(&$0) } }

    /// Adds a sample. Call it once a second.
    package func record(_ snapshot: ClusterSnapshot, _ reports: ReportStore) -> ClusterSample {
        let uptime = uptime
        return state.withLock {
            $0.record(
                snapshot, reports, uptime: uptime, at: Int(SystemClock.seconds),
                steadyTime: beganAt + uptime)
        }
    }

    /// The cluster's last hour, as JSON.
    package var lastHour: [UInt8] { read(\.live).json(source: node, startedAt: startedAt).bytes }

    /// This node's last hour or day, as JSON.
    package func ofNode(_ range: HistoryRange) -> [UInt8] {
        let (series, time) = read { (range == .live ? $0.ownHour : $0.ownDay, $0.lastUptime) }
        return series.json(
            HistoryMetric.ofNode, range: range, source: node, now: time.components.seconds,
            origin: startedAt
        ).bytes
    }

    /// In seconds since 1970, by the system clock as it is now.
    private var startedAt: Int64 {
        (.nanoseconds(SystemClock.nanoseconds) - uptime).components.seconds
    }
}
