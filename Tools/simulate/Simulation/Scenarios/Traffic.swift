internal import Gossip

/// Measures what an idle node sends, and what it costs in memory and processor time.
package struct Traffic {
    /// Bytes per second and node, without and with the 28 bytes of IP and UDP headers.
    package let payload: Double
    package let whole: Double
    /// The heap allocations of gossip.
    package let meter: AllocationMeter
    /// The bytes on the heap that gossip and views of one node use.
    package let memory: Int
    /// Processor seconds per minute of one node, including the cost of the simulation.
    package let processor: Double

    /// - Parameters:
    ///   - allocations: returns how many allocations this thread has made so far.
    ///   - heap: returns how many bytes are allocated now.
    ///   - cores: returns the processor time used so far, in seconds.
    package init(
        nodes count: Int, seconds: Int, seed: UInt64, allocations: @escaping () -> Int,
        heap: () -> Int = { 0 }, cores: () -> Double = { 0 }
    ) {
        var world = Scenario.cluster(of: count, seed: seed)
        // Wait until the first exchanges of tables are over, which all nodes make at about the same
        // time.
        world.run(for: .seconds(seconds))
        let before = Traffic.sum(world)
        let used = cores()
        world.meter = AllocationMeter(count: allocations)
        world.run(for: .seconds(seconds))
        meter = world.meter ?? AllocationMeter(count: allocations)
        processor = (cores() - used) * 60 / Double(count * seconds)
        let after = Traffic.sum(world)
        let held = heap()
        world.emptyMachines(of: count - 1)
        memory = held - heap()
        let bytes = Double(after.bytes - before.bytes)
        let packets = Double(after.packets - before.packets)
        payload = bytes / Double(count * seconds)
        whole = (bytes + 28 * packets) / Double(count * seconds)
    }

    /// The number of allocations per hundred calls of one kind.
    package func allocationsPerHundred(_ call: AllocationMeter.Call) -> Double {
        let calls = max(1, meter.calls[call.rawValue])
        return 100 * Double(meter.allocations[call.rawValue]) / Double(calls)
    }

    private static func sum(_ world: World) -> (bytes: Int, packets: Int) {
        world.nodes.reduce((0, 0)) {
            ($0.0 + $1.swim.counters[.packetBytesSent], $0.1 + $1.swim.counters[.packetsSent])
        }
    }
}
