import Synchronization

/// Records whether a new process has taken this node over. A process that was replaced must not leave the cluster,
/// or use the node's files.
final class Succession: Sendable {
    private let flag = Atomic(false)
    private let isBusy = Atomic(false)

    var isReplaced: Bool { flag.load(ordering: .relaxed) }

    func markReplaced() { flag.store(true, ordering: .relaxed) }

    /// Runs a handover, or the replacement of the gateway within this process. These must not overlap, because
    /// each gives the player port to its own successor.
    func exclusively<Value>(_ body: () async throws -> Value) async rethrows -> Value {
        while isBusy.exchange(true, ordering: .acquiring) { await HandoverThread.pause() }
        defer { isBusy.store(false, ordering: .releasing) }
        return try await body()
    }
}
