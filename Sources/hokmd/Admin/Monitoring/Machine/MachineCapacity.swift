/// The players that a server can carry by its CPU and memory, for `capacity: auto` (docs/decisions/scaler.md#capacity).
///
/// The metric for the CPU is high on purpose. It can't be right for every processor and pace, and both the scaler
/// and the overload limit find a lower limit by measuring.
package struct MachineCapacity {
    package enum Resource: String {
        case cpu, memory
    }

    package let players: Int
    /// The resource that runs out first.
    package let limitedBy: Resource

    /// The rooms of a server run on one thread, so it can't use further cores.
    private static let playersPerCore = 100_000.0
    /// The memory of a node without players, with the caches of its store.
    private static let idleBytes = 64e6
    /// A player's part of a room and of its copies, and in mode `all` a `wss` connection.
    private static let playerBytes = 24e3
    /// A node that starts at all has room for so many.
    private static let playersMin = 100.0

    /// The players of all servers on this computer, whatever the limits of this process are.
    package static var seatsOfHost: UInt32 {
        let host = MachineCapacity(
            cores: MachineMetrics.cores, memoryBytes: MachineMetrics.memoryBytes, servers: .max)
        return UInt32(clamping: host.players)
    }

    /// - Parameter servers: how many servers may share these cores and this memory.
    package init(cores: Double, memoryBytes: Double?, servers: Int = 1) {
        let byCPU = min(cores, Double(servers)) * Self.playersPerCore
        let byMemory = ((memoryBytes ?? .infinity) - Self.idleBytes) / Self.playerBytes
        // Machines of one kind differ a little in their memory. With two digits they get equal shares.
        let exact = Int(max(min(byCPU, byMemory), Self.playersMin).rounded())
        let unit = exact < 1_000 ? 10 : exact < 10_000 ? 100 : 1_000
        players = exact - exact % unit
        limitedBy = byMemory < byCPU ? .memory : .cpu
    }
}
