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

    package func answerAboutLastHour() -> NodeAnswer {
        .json(read(\.live).json(source: node, startedAt: startedAt))
    }

    package func answerAboutNode(range: String) -> NodeAnswer {
        read(\.own).json(range: range, source: node, startedAt: startedAt).map(NodeAnswer.json)
            ?? .refused(.invalid, "the range of a node's history must be live or 24h")
    }

    /// In seconds since 1970.
    private var startedAt: Int {
        Int((.nanoseconds(SystemClock.nanoseconds) - uptime) / .seconds(1))
    }
}
