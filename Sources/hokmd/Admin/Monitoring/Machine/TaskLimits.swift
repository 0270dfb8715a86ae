internal import Synchronization

/// The CPU and memory limits of the ECS task in which this process runs.
///
/// ECS sets them on a control group above the container's own, which the container can't read.
package struct TaskLimits: Equatable, Sendable {
    /// Nil for no limit.
    let cores: Double?
    let memoryBytes: Double?

    private static let stored = Mutex(TaskLimits())

    /// The node sets this once at its start, before it reads any limit.
    package static var current: TaskLimits {
        get { stored.withLock { $0 } }
        set { stored.withLock { $0 = newValue } }
    }

    package init(cores: Double? = nil, memoryBytes: Double? = nil) {
        self.cores = cores
        self.memoryBytes = memoryBytes
    }
}
