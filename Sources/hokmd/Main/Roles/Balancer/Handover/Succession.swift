import Synchronization

/// Records that this process has handed its node over to a new one. From then on it must not leave the
/// cluster, or write to the state directory.
final class Succession: Sendable {
    private let flag = Atomic(false)

    var isReplaced: Bool { flag.load(ordering: .relaxed) }

    func markReplaced() { flag.store(true, ordering: .relaxed) }
}
