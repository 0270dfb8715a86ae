import Core
import Testing

@testable import Gossip

/// Inputs that reach a node after a pause or a restart.
@Suite struct LateInputTests {
    @Test func `a pause extends a suspicion once, however many inputs follow it`() throws {
        var network = Network(seed: 1)
        for index in 0..<4 { network.start(index) }
        network.run(for: .seconds(2))
        network.nodes[1].isUp = false
        for _ in 0..<500 where network.status(of: 1, at: 0) == .alive {
            network.run(for: .milliseconds(10))
        }
        var machine = network.nodes[0].machine
        machine.announce([1], now: network.now)
        let awake = network.now.advanced(by: .seconds(20))
        for step in 0..<5 {
            machine.hint(NodeID(name: "unknown"), now: awake.advanced(by: .microseconds(step)))
        }
        let deadline = try #require(machine.table[NodeID(name: "n1")]?.suspicion?.deadline)
        #expect(awake.duration(to: deadline) < .seconds(10))
        #expect(machine.counters[.lateWakeups] == 1)
    }

    @Test func `a node without a record of a member does not acknowledge its leave`() {
        var network = Network(seed: 1)
        for index in 0..<2 { network.start(index) }
        network.run(for: .seconds(2))
        network.nodes[0].machine.arrange { $2.table.remove(NodeID(name: "n1")) }
        network.nodes[1].machine.leave(now: network.now)
        network.run(for: Timing().leaveRetry / 2)
        #expect(!network.nodes[1].events.contains(.leaveDone(missing: [])))
    }
}
