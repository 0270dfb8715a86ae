import Core
import Gossip
import Keys
import Testing

@testable import Simulation

@Suite struct PartsTests {
    @Test func `a clock that drifts and jumps reaches each of its times when it says`() {
        var clock = SimulatedClock(showing: Instant(nanoseconds: 5_000), at: .origin)
        var now = Instant.origin
        for (index, rate) in [0, 50_000, -50_000, 1, -1].enumerated() {
            now = now.advanced(by: .seconds(100))
            clock.drift(partsPerMillion: Int64(rate), at: now)
            let before = clock.time(at: now)
            clock.jump(by: .seconds(index), at: now)
            #expect(before.duration(to: clock.time(at: now)) == .seconds(index))
            let wanted = clock.time(at: now).advanced(by: .milliseconds(250))
            let moment = clock.moment(of: wanted)
            #expect(clock.time(at: moment) >= wanted)
            #expect(clock.time(at: moment.advanced(by: .nanoseconds(-3))) < wanted)
        }
        #expect(clock.moment(of: .never) == .never)
    }

    @Test func `what is under way to a disk is there after a crash or not, in its order`() {
        let views = (1...3).map {
            View(
                number: $0, lineage: 1 << 40, servers: [],
                voters: Voters([VoterID(node: NodeID(name: "n0"), disk: 7)]))
        }
        for kept in 0...2 {
            var disk = SimulatedDisk(id: 7)
            for (index, view) in views.enumerated() {
                disk.write(Promises(disk: 7, view: view), token: UInt64(index + 1))
            }
            disk.complete(1)
            #expect(disk.begin() == 3 && disk.begin() == nil)
            #expect(disk.stored?.view?.number == 1)
            disk.crash(keeping: kept)
            #expect(disk.stored?.view?.number == UInt64(1 + kept))
        }
    }

    @Test func `the event queue is in the order of time, and of two at one time of arrival`() {
        var eventQueue = EventQueue<Int>()
        for (value, at) in [(1, 30), (2, 10), (3, 30), (4, 20), (5, 10)] as [(Int, Int64)] {
            eventQueue.add(value, at: Instant(nanoseconds: at))
        }
        var order: [Int] = []
        while let value = eventQueue.popFirst() { order.append(value) }
        #expect(order == [2, 5, 4, 1, 3])
        var random = Randomness(seed: 1)
        var times: [Int] = []
        for step in 0..<2_000 {
            if step % 3 == 2, let value = eventQueue.popFirst() {
                #expect(value == times.indices.min { times[$0] < times[$1] })
                times[value] = .max
            } else {
                times.append(random.pick(0...400))
                eventQueue.add(
                    times.count - 1, at: Instant(nanoseconds: Int64(times[times.count - 1])))
            }
        }
    }

    @Test func `a checksum finds what the cipher does`() throws {
        let key = try #require(Key(bytes: [UInt8](repeating: 1, count: 32)))
        let other = try #require(Key(bytes: [UInt8](repeating: 2, count: 32)))
        var cipher = PacketCipher(cluster: "c", sum: Checksum.sum)
        var random = Randomness(seed: 1)
        var (packet, plain): ([UInt8], [UInt8]) = ([], [])
        for count in [0, 3, 8, 50] {
            let text = [UInt8](repeating: 7, count: count)
            let header = PacketHeader(
                keyID: key.id, sender: NodeID(name: "a"), instance: 2, sequence: 3)
            cipher.seal(text, header: header, key: key, using: &random, into: &packet)
            #expect(packet.count == count + PacketHeader.overheadBytes)
            #expect(cipher.open(packet.span.bytes, key: key, into: &plain) && plain == text)
            #expect(!cipher.open(packet.span.bytes, key: other, into: &plain))
            for bit in 0..<8 * packet.count {
                packet[bit / 8] ^= 1 << (bit % 8)
                #expect(!cipher.open(packet.span.bytes, key: key, into: &plain))
                packet[bit / 8] ^= 1 << (bit % 8)
            }
            packet.removeLast()
            #expect(!cipher.open(packet.span.bytes, key: key, into: &plain))
        }
    }

    @Test func `a partition cuts what it says and nothing else`() {
        let marked = [true, true, false]
        #expect(Partition.split(marked).blocks(0, 2) && Partition.split(marked).blocks(2, 0))
        #expect(!Partition.split(marked).blocks(0, 1) && !Partition.split(marked).blocks(2, 5))
        #expect(Partition.oneWay(marked).blocks(0, 2) && !Partition.oneWay(marked).blocks(2, 0))
        #expect(Partition.cannotReceive(1).blocks(0, 1) && !Partition.cannotReceive(1).blocks(1, 0))
        #expect(Partition.cannotSend(1).blocks(1, 0) && !Partition.cannotSend(1).blocks(0, 1))
        #expect(Partition.between(1, 2).blocks(2, 1) && !Partition.between(1, 2).blocks(0, 1))
        #expect(Partition.isolated(1).blocks(1, 0) && Partition.isolated(1).blocks(0, 1))
    }
}
