import Core
import TestSupport
import Testing

@testable import Gossip
@testable import Keys

@Suite struct SWIMTests {
    private func cluster(of count: Int, seed: UInt64, lossPercent: Int = 0) -> Network {
        var network = Network(seed: seed)
        network.lossPercent = lossPercent
        for index in 0..<count { network.start(index) }
        return network
    }

    @Test(arguments: 1...Rounds.share(of: UInt64(5)))
    func `ten nodes that start at once find each other within a second`(seed: UInt64) {
        var network = cluster(of: 10, seed: seed)
        network.run(for: .seconds(1))
        for index in 0..<10 { #expect(network.all(0..<10, see: index, as: .alive)) }
        #expect(Set(network.nodes.map(\.machine.table.hash)).count == 1)
    }

    @Test(arguments: 1...Rounds.share(of: UInt64(5)))
    func `with a third of the packets lost they find each other within fifteen seconds`(
        seed: UInt64
    ) {
        var network = cluster(of: 10, seed: seed, lossPercent: 33)
        network.run(for: .seconds(15))
        // A member may be a suspect at any moment here. But each member is known, and none counts
        // as failed.
        for index in 0..<10 {
            for other in 0..<10 where other != index {
                #expect(network.status(of: other, at: index)?.isPresent == true)
            }
        }
    }

    @Test(arguments: 1...Rounds.share(of: UInt64(5)))
    func `only the crashed node is failed, on all members within three seconds`(
        seed: UInt64
    ) {
        var network = cluster(of: 10, seed: seed)
        network.run(for: .seconds(2))
        network.nodes[9].isUp = false
        network.run(for: .seconds(3))
        #expect(network.all(0..<9, see: 9, as: .failed))
        for index in 0..<9 { #expect(network.all(0..<9, see: index, as: .alive)) }
    }

    @Test func `a restarted node comes back as a newer instance`() {
        var network = cluster(of: 5, seed: 3)
        network.run(for: .seconds(2))
        network.nodes[4].isUp = false
        network.run(for: .seconds(4))
        network.start(4, life: 2)
        network.run(for: .seconds(2))
        #expect(network.all(0..<5, see: 4, as: .alive))
        let seen = network.nodes[0].machine.table[NodeID(name: "n4")]?.member.incarnation.instance
        #expect(seen == 2)
    }

    /// Regression: the other nodes found the member failed at its old address, received its packets
    /// from the new one, and so on forever.
    @Test(arguments: 1...Rounds.share(of: UInt64(5)))
    func `a node whose address changes is found at the new one before it is held failed`(
        seed: UInt64
    ) {
        var network = cluster(of: 5, seed: seed)
        network.run(for: .seconds(2))
        network.nodes[3].address = Network.address(9)
        network.run(for: .milliseconds(500))
        network.nodes[3].machine.move(to: Network.address(9), now: network.now)
        network.run(for: .seconds(1))
        for index in 0..<5 {
            let member = network.nodes[index].machine.table[NodeID(name: "n3")]?.member
            #expect(member?.address == Network.address(9) && member?.status == .alive)
        }
        let isTroubled = network.nodes.flatMap(\.events).contains {
            switch $0 {
            case .member(let member, _): member.status == .failed
            case .nameTaken: true
            default: false
            }
        }
        #expect(!isTroubled)
    }

    /// Regression: the nodes of one machine lost each other when the machine got another address.
    @Test(arguments: 1...Rounds.share(of: UInt64(5)))
    func `nodes of one machine find each other at its new address`(seed: UInt64) {
        var network = cluster(of: 3, seed: seed)
        network.run(for: .seconds(2))
        func address(_ index: Int, on host: UInt32) -> Address {
            Address(ipv4: 0x0A00_0100 + host, port: 7_000 + UInt16(index))
        }
        for index in 0..<3 {
            network.nodes[index].address = address(index, on: 1)
            network.nodes[index].machine.move(to: address(index, on: 1), now: network.now)
            network.run(for: .seconds(1))
        }
        for index in 0..<3 { network.nodes[index].address = address(index, on: 2) }
        // Each node notices the new address at another time.
        for index in 0..<3 {
            network.nodes[index].machine.move(to: address(index, on: 2), now: network.now)
            network.run(for: .milliseconds(200))
        }
        network.run(for: .seconds(3))
        for index in 0..<3 { #expect(network.all(0..<3, see: index, as: .alive)) }
    }

    /// Regression: the second node was admitted after it had proved its address. Then both nodes
    /// kept adopting a newer instance than the other's, and the view changed each time.
    @Test(arguments: 1...Rounds.share(of: UInt64(5)))
    func `a second node with a live member's name changes nothing until that one is gone`(
        seed: UInt64
    ) {
        var network = Network(seed: seed)
        for index in 0..<4 { network.start(index) }
        network.run(for: .seconds(3))
        network.start(4, name: "n1", life: 2)
        network.run(for: .seconds(20))
        #expect(network.all(0..<4, see: 1, as: .alive))
        for index in 0..<4 {
            let member = network.nodes[index].machine.table[NodeID(name: "n1")]?.member
            #expect(member?.address == Network.address(1) && member?.incarnation.instance == 1)
        }
        #expect(network.nodes[4].events.contains(.nameTaken(by: Network.address(1))))
        #expect(!network.nodes[4].machine.hasJoined)
        network.nodes[1].isUp = false
        network.run(for: .seconds(15))
        for index in [0, 2, 3] {
            let member = network.nodes[index].machine.table[NodeID(name: "n1")]?.member
            #expect(member?.address == Network.address(4) && member?.status == .alive)
        }
    }

    @Test(arguments: 1...Rounds.share(of: UInt64(5)))
    func `a leave is known to all in 300 ms and never becomes a failure`(seed: UInt64) {
        var network = cluster(of: 8, seed: seed)
        network.run(for: .seconds(2))
        network.nodes[7].machine.leave(now: network.now)
        network.run(for: .milliseconds(300))
        #expect(network.all(0..<7, see: 7, as: .left))
        network.nodes[7].isUp = false
        network.run(for: .seconds(10))
        #expect(network.all(0..<7, see: 7, as: .left))
        let failures = network.nodes.flatMap(\.events).filter {
            if case .member(let member, _) = $0 { member.status == .failed } else { false }
        }
        #expect(failures.isEmpty)
    }

    @Test(.tier(.check))
    func `with a fifth of the packets lost no member fails in ten minutes`() {
        var network = cluster(of: 6, seed: 8, lossPercent: 20)
        network.run(for: .seconds(600))
        let failures = network.nodes.flatMap(\.events).filter {
            if case .member(let member, _) = $0 { member.status == .failed } else { false }
        }
        #expect(failures.isEmpty)
    }

    @Test func `clusters of another name or another key never mix`() throws {
        var network = Network(seed: 4)
        network.start(0)
        network.start(1, cluster: "other")
        network.start(2, key: try #require(Key(bytes: [UInt8](repeating: 6, count: 32))))
        network.run(for: .seconds(3))
        for node in network.nodes { #expect(node.machine.table.entries.count == 1) }
    }

    @Test func `an announcement reaches everyone once`() {
        var network = cluster(of: 10, seed: 6)
        network.run(for: .seconds(2))
        network.nodes[3].machine.announce([1, 2, 3], now: network.now)
        network.run(for: .seconds(2))
        for index in 0..<10 where index != 3 {
            let receivedAt = network.nodes[index].events.filter {
                if case .announcement([1, 2, 3], _) = $0 { true } else { false }
            }
            #expect(receivedAt.count == 1)
        }
    }

    @Test func `of three nodes none misses an announcement`() {
        for seed in 1...20 as ClosedRange<UInt64> {
            var network = cluster(of: 3, seed: seed)
            network.run(for: .seconds(2))
            network.nodes[1].machine.announce([1, 2, 3], now: network.now)
            network.run(for: .milliseconds(20))
            for index in [0, 2] {
                #expect(
                    network.nodes[index].events.contains {
                        if case .announcement([1, 2, 3], _) = $0 { true } else { false }
                    }, "seed \(seed), node \(index)")
            }
        }
    }

    @Test func `garbage and damaged packets change nothing and get no answer`() {
        var network = cluster(of: 3, seed: 7)
        network.run(for: .seconds(2))
        var packet: [UInt8] = []
        var machine = network.nodes[1].machine
        machine.hint(NodeID(name: "n0"), now: network.now)
        while machine.pollSend(into: &packet) != nil {
            for index in packet.indices {
                var damaged = packet
                damaged[index] ^= 0x10
                network.nodes[0].machine.receive(
                    damaged.span.bytes, from: Network.address(7), now: network.now)
            }
        }
        var random = Randomness(seed: 1)
        for _ in 0..<20_000 {
            let count = Int.random(in: 0...200, using: &random)
            let bytes = (0..<count).map { _ in UInt8.random(in: 0...255, using: &random) }
            network.nodes[0].machine.receive(
                bytes.span.bytes, from: Network.address(7), now: network.now)
        }
        while let outbound = network.nodes[0].machine.pollSend(into: &packet) {
            if case .datagram(Network.address(7)) = outbound {
                Issue.record("a stranger was answered")
            }
        }
        #expect(network.nodes[0].machine.table.entries.count == 3)
    }
}
