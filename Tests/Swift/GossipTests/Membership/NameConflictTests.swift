import Core
import TestSupport
import Testing

@testable import Gossip

/// Tests of members that were replaced by a newer instance while they were unreachable, and of
/// nodes that could be mistaken for such members.
@Suite struct NameConflictTests {
    private let name = NodeID(name: "n1")

    private func hasLostName(_ node: Network.Node) -> Bool {
        node.events.contains { if case .nameTaken = $0 { true } else { false } }
    }

    /// Regression: the replaced node kept running, and accepted players whom it never seated.
    @Test(arguments: [(1, true), (2, true), (3, false), (4, false)] as [(UInt64, Bool)])
    func `a node that was replaced while cut off or suspended is notified on its return`(
        seed: UInt64, isCut: Bool
    ) {
        var network = Network(seed: seed)
        for index in 0..<4 { network.start(index) }
        network.run(for: .seconds(2))
        if isCut { network.nodes[1].isCut = true } else { network.nodes[1].isUp = false }
        network.run(for: .seconds(6))
        network.start(4, name: "n1", life: 2)
        network.run(for: .seconds(5))
        #expect(network.nodes[4].machine.hasJoined)
        (network.nodes[1].isCut, network.nodes[1].isUp) = (false, true)
        network.run(for: .seconds(10))
        #expect(network.nodes[1].events.contains(.nameTaken(by: Network.address(4))))
        #expect(!hasLostName(network.nodes[4]))
        for index in [0, 2, 3] {
            let member = network.nodes[index].machine.table[name]?.member
            #expect(member?.address == Network.address(4) && member?.status == .alive)
        }
    }

    /// Regression: the node that was cut off together with the replaced one spread an instance of
    /// it that was newer than the replacement.
    @Test(arguments: 1...Rounds.share(of: UInt64(20)))
    func `a replaced node that was cut off with another does not stop its replacement`(
        seed: UInt64
    ) {
        var network = Network(seed: seed)
        for index in 0..<5 { network.start(index) }
        network.run(for: .seconds(2))
        for index in 1...2 { network.nodes[index].isCut = true }
        network.run(for: .seconds(6))
        network.start(5, name: "n1", life: 2)
        network.run(for: .seconds(5))
        #expect(network.nodes[5].machine.hasJoined)
        for index in 1...2 { network.nodes[index].isCut = false }
        network.run(for: .seconds(15))
        #expect(network.nodes[1].events.contains(.nameTaken(by: Network.address(5))))
        #expect(!hasLostName(network.nodes[5]))
        #expect(network.nodes[2].machine.table[name]?.member.address == Network.address(5))
    }

    @Test(arguments: 1...Rounds.share(of: UInt64(5)))
    func `a node that restarts at another address is not stopped by its former instance`(
        seed: UInt64
    ) throws {
        var network = Network(seed: seed)
        for index in 0..<6 { network.start(index) }
        network.run(for: .seconds(2))
        network.nodes[1].isUp = false
        // This node is suspended meanwhile. When it resumes, it still considers the former instance
        // alive.
        network.nodes[5].isUp = false
        network.start(6, name: "n1", life: 2)
        network.run(for: .seconds(8))
        network.nodes[5].isUp = true
        network.run(for: .seconds(8))
        let events = network.nodes[6].events
        let joined = try #require(events.firstIndex(of: .joined))
        #expect(!events[joined...].contains { if case .nameTaken = $0 { true } else { false } })
        #expect(network.nodes[5].machine.table[name]?.member.address == Network.address(6))
    }

    /// Regression: a copy of a busy node took its name, and the original ended.
    @Test(arguments: 1...Rounds.share(of: UInt64(5)))
    func `a suspected member keeps its name`(seed: UInt64) {
        var network = Network(seed: seed)
        for index in 0..<2 { network.start(index) }
        network.run(for: .seconds(2))
        network.nodes[1].isUp = false
        for _ in 0..<200 where network.nodes[0].machine.table[name]?.member.status == .alive {
            network.run(for: .milliseconds(10))
        }
        network.start(2, name: "n1", life: 2)
        network.run(for: .milliseconds(400))
        #expect(network.nodes[0].machine.table[name]?.member.status == .suspect)
        network.nodes[1].isUp = true
        network.run(for: .seconds(5))
        #expect(hasLostName(network.nodes[2]) && !hasLostName(network.nodes[1]))
        #expect(network.nodes[0].machine.table[name]?.member.address == Network.address(1))
    }

    @Test func `the probes of many disputed members stay within their limit`() {
        var network = Network(seed: 1)
        let count = GossipLimits.probesMax + 3
        for index in 0..<count { network.start(index) }
        network.run(for: .seconds(2))
        var (detector, node) = (network.nodes[0].machine.detector, network.nodes[0].machine.node)
        for position in 1..<count { detector.probeUnlessProbing(position, node: &node) }
        #expect(detector.probes.count == GossipLimits.probesMax)
    }

    @Test func `a member ignores a name conflict report that answers none of its pings`() {
        var network = Network(seed: 7)
        for index in 0..<3 { network.start(index) }
        network.run(for: .seconds(2))
        let source = network.nodes[0].machine.own
        var cipher = PacketCipher(cluster: "c")
        var packet: [UInt8] = []
        for number in 0..<100 as Range<UInt64> {
            var writer = WireWriter()
            Message.ack(token: number, hash: 0).encode(into: &writer)
            Message.nameInUse(at: Network.address(7)).encode(into: &writer)
            let header = PacketHeader(
                keyID: Network.key.id, sender: source.id, instance: source.incarnation.instance,
                sequence: 1 << 40 + number)
            cipher.seal(
                writer.bytes, header: header, key: Network.key, using: &network.random,
                into: &packet)
            network.nodes[1].machine.receive(
                packet.span.bytes, from: source.address, now: network.now)
            #expect(network.nodes[1].machine.nameConflict.nameLoss == nil)
            network.run(for: .milliseconds(50))
        }
        #expect(!hasLostName(network.nodes[1]))
    }
}
