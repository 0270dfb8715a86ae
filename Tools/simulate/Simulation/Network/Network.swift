internal import Core
internal import Gossip

/// The network between the simulated nodes. It decides when each datagram and stream arrives, and
/// whether it does.
package struct Network: Sendable {
    package var conditions = Conditions()
    package var regions: Regions?
    private var partitions: [(id: Int, partition: Partition)] = []
    private var partitionCount = 0
    /// How often each effect occurred. A run without any faults would prove nothing.
    package private(set) var tally = Tally()
    var random: Randomness

    /// Counts of the datagrams and streams that were affected.
    package struct Tally: Equatable, Sendable {
        package var sent = 0
        package var lost = 0
        package var blocked = 0
        package var duplicated = 0
        package var delayed = 0
        package var corrupted = 0
        package var reset = 0
    }

    init(random: Randomness) {
        self.random = random
    }

    package mutating func cut(_ partition: Partition) -> Int {
        partitionCount += 1
        partitions.append((partitionCount, partition))
        return partitionCount
    }

    package mutating func heal(_ id: Int) { partitions.removeAll { $0.id == id } }
    package mutating func healAll() { partitions.removeAll() }

    func isBlocked(_ source: Int, _ target: Int) -> Bool {
        // A loop instead of `contains(where:)`, since this is called for each packet.
        for entry in partitions where entry.partition.blocks(source, target) { return true }
        return false
    }

    /// Whether no link can exist that `opener` dials to `target`.
    func blocksLink(from opener: Int, to target: Int) -> Bool {
        for entry in partitions where entry.partition.blocksLink(from: opener, to: target) {
            return true
        }
        return false
    }

    /// The additional delay in one direction between two nodes of different regions.
    func distance(_ source: Int, _ target: Int) -> Duration {
        guard let regions, regions.region(of: source) != regions.region(of: target) else {
            return .zero
        }
        return regions.roundTrip / 2
    }

    /// The delays after which the copies of a datagram arrive: none, one or two.
    mutating func flights(from source: Int, to target: Int) -> (Duration?, Duration?) {
        tally.sent += 1
        guard !isBlocked(source, target) else {
            tally.blocked += 1
            return (nil, nil)
        }
        let first = flight(over: distance(source, target))
        guard random.chance(conditions.duplication) else { return (first, nil) }
        tally.duplicated += 1
        return (first, flight(over: distance(source, target)))
    }

    private mutating func flight(over distance: Duration) -> Duration? {
        if random.chance(conditions.loss) {
            tally.lost += 1
            return nil
        }
        var delay = distance + random.duration(in: conditions.delay)
        if random.chance(conditions.reordering) {
            tally.delayed += 1
            delay += random.duration(in: .zero...conditions.reorderingMax)
        }
        return delay
    }

    /// Flips bits in some packets.
    mutating func damage(_ bytes: inout [UInt8]) {
        guard random.chance(conditions.corruption), !bytes.isEmpty else { return }
        tally.corrupted += 1
        for _ in 0...random.pick(0...3) {
            bytes[random.pick(0...bytes.count - 1)] ^= UInt8(1 << random.pick(0...7))
        }
    }

    /// How long a stream takes to connect. Lost SYNs are repeated after 1, 2, 4 … seconds (RFC
    /// 6298, section 2).
    mutating func connecting(over distance: Duration = .zero) -> Duration {
        var delay = random.duration(in: conditions.delay) + random.duration(in: conditions.delay)
        delay += distance + distance
        var wait: Duration = .seconds(1)
        while wait < .seconds(64), random.chance(1 - (1 - conditions.loss) * (1 - conditions.loss))
        {
            delay += wait
            wait *= 2
        }
        return delay
    }

    /// How long bytes take through a connected stream. Each loss adds a delay: 200 ms and a
    /// round trip the first time, then twice as long each time.
    mutating func streaming(_ byteCount: Int, over distance: Duration = .zero) -> Duration {
        var delay = distance + random.duration(in: conditions.delay)
        var wait: Duration = .milliseconds(200) + distance + distance
        var kept = 1.0
        for _ in 0...(byteCount / 1_400) { kept *= 1 - conditions.loss }
        while wait < .seconds(64), random.chance(1 - kept) {
            delay += wait
            wait *= 2
            kept = 1 - conditions.loss
        }
        return delay
    }

    mutating func resetsStream() -> Bool {
        guard random.chance(conditions.streamReset) else { return false }
        tally.reset += 1
        return true
    }
}
