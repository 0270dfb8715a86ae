/// The players that a node can carry by its CPU, memory and descriptors, for `capacity: auto`
/// (docs/decisions/capacity.md).
///
/// The figures for the CPU are high on purpose. They can't be right for every processor and pace, and both the scaler
/// and the overload limit find a lower limit by measuring.
struct MachineCapacity: Equatable {
    enum Resource: String {
        case cpu, memory, descriptors
    }

    let players: Int
    /// The resource that runs out first.
    let limitedBy: Resource

    /// The rooms run on one thread, so further cores add nothing to this.
    private static let playersOfRoomsThread = 100_000.0
    private static let playersPerCoreWithSockets = 40_000.0
    /// The memory of a node without players, with the caches of its store.
    private static let idleBytes = 64e6
    /// A player's part of a room and of its copies, late in a match and during a failover.
    private static let roomBytes = 6e3
    /// A `wss` connection, with the kernel's part.
    private static let socketBytes = 12e3
    /// A node that starts at all has room for so many.
    private static let playersMin = 100.0

    /// - Parameter connections: how many players' sockets the node admits; nil for a mere server, whose players need
    ///   no descriptors.
    init(cores: Double, memoryBytes: Double?, connections: Int?) {
        var least = (players: min(cores, 1) * Self.playersOfRoomsThread, resource: Resource.cpu)
        func limit(to players: Double, by resource: Resource) {
            if players < least.players { least = (players, resource) }
        }
        if let connections {
            limit(to: cores * Self.playersPerCoreWithSockets, by: .cpu)
            limit(to: Double(connections), by: .descriptors)
        }
        if let memoryBytes {
            let each = Self.roomBytes + (connections == nil ? 0 : Self.socketBytes)
            limit(to: (memoryBytes - Self.idleBytes) / each, by: .memory)
        }
        // Machines of one kind differ a little in their memory. With two digits they get equal shares.
        let exact = Int(max(least.players, Self.playersMin).rounded())
        let unit = exact < 1_000 ? 10 : exact < 10_000 ? 100 : 1_000
        (players, limitedBy) = (exact - exact % unit, least.resource)
    }
}

extension MachineCapacity {
    /// That of this process.
    init(for settings: Settings) {
        let machine = Machine()
        let connections = DescriptorLimit.connections(
            settings.gatewayLimits.connectionsMax, allowed: DescriptorLimit.attainable)
        self.init(
            cores: machine.cores, memoryBytes: machine.memoryBytes,
            connections: settings.mode == .all ? connections : nil)
    }
}
