/// A message between a primary and another node with a disk. It may be lost, late or repeated.
enum ReplicaMessage: Equatable, Sendable {
    case call(ReplicaCall)
    /// - Parameter progress: nil if the disk has failed.
    case answer(ticket: UInt64, instance: UInt64, progress: ReplicaProgress?)
    /// The last primary has stopped, so its backups may stop too.
    case closed
    case report(DatabaseReport)
}

/// Asks for a disk's progress, after an update if there is one. The answer also confirms that the
/// node has seen no later view.
struct ReplicaCall: Equatable, Sendable {
    var ticket: UInt64
    var lineage: UInt64
    var view: UInt64
    var update: ReplicaUpdate?
}

struct ReplicaProgress: Equatable, Sendable {
    /// A refill has the rows up to `through`, as they were at `position`.
    struct Draft: Equatable, Sendable {
        var position: StorePosition
        var through: StoreRow.Key?
    }

    var disk = DiskState()
    var draft: Draft?
}

/// A step that brings a disk nearer to the primary's.
struct ReplicaUpdate: Equatable, Sendable {
    enum Step: Equatable, Sendable {
        case append([StoreBatch])
        /// Writes the changes since the draft's position, and further rows.
        case refill([StoreRow], to: ReplicaProgress.Draft, begins: Bool, isLast: Bool)
    }

    /// A disk with any other progress ignores the step. So a late one undoes nothing.
    var expected: ReplicaProgress
    var step: Step
}
