/// The CPU and memory that this process may use. Control groups can limit it to less than the
/// machine has.
struct Machine {
    /// CPU seconds per second, possibly a fraction of a core.
    let cores: Double
    /// Nil if unknown.
    let memoryBytes: Double?

    init(_ groups: ControlGroups = ControlGroups()) {
        cores = min(MachineMetrics.cores, groups.cores ?? .infinity)
        memoryBytes = [MachineMetrics.memoryBytes, groups.memoryBytes].compactMap { $0 }.min()
    }

    /// The number of threads that can use all cores. A fraction of a core counts as one.
    var threads: Int { max(1, Int(cores.rounded(.up))) }
}
