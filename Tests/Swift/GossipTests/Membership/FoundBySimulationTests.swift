import Core
import Testing

@testable import Gossip
@testable import Keys

/// Regression tests for faults that the simulator found. The comments describe the former faults.
@Suite struct FoundBySimulationTests {
    private let start = Instant(nanoseconds: 1_000_000_000)

    private func machine(_ name: String = "n0", now: Instant) throws -> SWIM {
        let configuration = SWIMConfiguration(
            name: name, cluster: "c", address: Network.address(0), instance: 5,
            keyring: Keyring(primary: Network.key))
        return SWIM(configuration, generator: Randomness(seed: 1), now: now)
    }

    private func member(
        _ name: String, _ status: MemberStatus, instance: UInt64 = 5, counter: UInt32 = 0,
        at index: Int = 9
    ) -> Member {
        Member(
            name: name, address: Network.address(index),
            incarnation: Incarnation(instance: instance, counter: counter), status: status)
    }

    /// A node that could reach neither of two others set a deadline in the past: an endless loop.
    @Test func `two silent probes in a cluster of three do not make it spin`() {
        var network = Network(seed: 1)
        for index in 0..<3 { network.start(index) }
        network.run(for: .seconds(2))
        network.nodes[1].isUp = false
        network.nodes[2].isUp = false
        var now = network.now
        var wakes = 0
        let end = now.advanced(by: .seconds(3))
        while now < end, wakes < 10_000 {
            now = max(now, network.nodes[0].machine.nextDeadline)
            network.nodes[0].machine.advance(to: now)
            wakes += 1
            #expect(network.nodes[0].machine.nextDeadline > now)
        }
        #expect(wakes < 1_000)
    }

    /// The machine took the time since the clock's origin for time during which it was suspended,
    /// and extended every suspicion by it: after a month of uptime, by a month.
    @Test func `a record of a failed member extends no suspicion`() throws {
        let now = start.advanced(by: .seconds(86_400))
        var machine = try machine(now: now)
        machine.apply(member("n1", .alive), from: NodeID(name: "n1"))
        machine.apply(member("n2", .suspect), from: NodeID(name: "n1"))
        machine.apply(member("n3", .failed), from: NodeID(name: "n1"))
        #expect(machine.nextDeadline >= now)
        machine.advance(to: now.advanced(by: .milliseconds(5)))
        let deadline = try #require(machine.table[NodeID(name: "n2")]?.suspicion?.deadline)
        #expect(now.duration(to: deadline) < .seconds(10))
        #expect(machine.counters[.lateWakeups] == 0)
    }

    /// Only the member's new incarnation was stored, so nodes kept sending to its old address.
    @Test func `a newer record of a failed member also updates its address`() throws {
        var machine = try machine(now: start)
        machine.apply(member("n1", .failed, counter: 1, at: 1), from: NodeID(name: "n2"))
        machine.apply(member("n1", .failed, counter: 2, at: 7), from: NodeID(name: "n2"))
        #expect(machine.table[NodeID(name: "n1")]?.member.address == Network.address(7))
    }

    /// Some nodes knew only the instance that had left, others only a newer one that had failed.
    /// When they exchanged their tables a minute later, the dead member became alive and suspect
    /// again.
    @Test func `a member that left and failed as a later instance does not become alive`() throws {
        var machine = try machine(now: start)
        let gone = NodeID(name: "n1")
        machine.apply(member("n2", .alive), from: NodeID(name: "n2"))
        machine.apply(member("n1", .left, instance: 5, counter: 1), from: NodeID(name: "n2"))
        while machine.pollEvent() != nil {}
        let failed = member("n1", .failed, instance: 6, counter: 2, at: 7)
        machine.apply(failed, from: NodeID(name: "n2"))
        #expect(machine.table[gone]?.member == failed)
        #expect(machine.pollEvent() == .member(failed, was: .left))
        #expect(machine.pollEvent() == nil)
        // An older message of either kind changes nothing.
        machine.apply(member("n1", .left, instance: 5, counter: 3), from: NodeID(name: "n2"))
        machine.apply(member("n1", .failed, instance: 5, counter: 9), from: NodeID(name: "n2"))
        #expect(machine.table[gone]?.member == failed)
    }

    /// Two instances of one node, both started after a clock had gone back, chose the same number.
    @Test func `two instances that skip the same former one get different numbers`() throws {
        var instances: Set<UInt64> = []
        for seed in 0..<20 as Range<UInt64> {
            let configuration = SWIMConfiguration(
                name: "n0", cluster: "c", address: Network.address(0), instance: 5,
                keyring: Keyring(primary: Network.key))
            var machine = SWIM(configuration, generator: Randomness(seed: seed), now: start)
            machine.adoptNewerInstance(1_000, now: start)
            #expect(machine.own.incarnation.instance > 1_000)
            instances.insert(machine.own.incarnation.instance)
        }
        #expect(instances.count > 15)
    }

    @Test func `a newer instance is adopted once, and not by a leaving node`() throws {
        var machine = try machine(now: start)
        machine.adoptNewerInstance(4, now: start)
        #expect(machine.own.incarnation.instance == 5)
        machine.leave(now: start)
        let own = machine.own
        machine.adoptNewerInstance(9, now: start)
        #expect(machine.own == own)
    }

    /// When a member's request for the table was resent from another address, that address got it.
    @Test func `a table request from another address is ignored`() {
        var network = Network(seed: 3)
        for index in 0..<2 { network.start(index) }
        network.run(for: .seconds(2))
        let peer = network.nodes[1].machine.own
        var cipher = PacketCipher(cluster: "c")
        var packet: [UInt8] = []
        for (number, source) in [(1, Network.address(7)), (2, peer.address)]
            as [(UInt64, Address)]
        {
            var writer = WireWriter()
            Message.tableExchangeNeeded.encode(into: &writer)
            let header = PacketHeader(
                keyID: Network.key.id, sender: peer.id, instance: peer.incarnation.instance,
                sequence: 1 << 40 + number)
            cipher.seal(
                writer.bytes, header: header, key: Network.key, using: &network.random,
                into: &packet)
            network.nodes[0].machine.receive(packet.span.bytes, from: source, now: network.now)
            var requests: [Address] = []
            while let outbound = network.nodes[0].machine.pollSend(into: &packet) {
                if case .request(_, let target, _) = outbound { requests.append(target) }
            }
            #expect(requests == (number == 1 ? [] : [peer.address]))
        }
    }

    /// Joining took four packets. With a third of all packets lost, one attempt in four succeeded.
    @Test func `a challenged node repeats its cookie without another challenge`() {
        var network = Network(seed: 4)
        for index in 0..<2 { network.start(index) }
        var packet: [UInt8] = []
        func exchange(from source: Int, to target: Int) -> Int {
            var count = 0
            while let outbound = network.nodes[source].machine.pollSend(into: &packet) {
                guard case .datagram(Network.address(target)) = outbound else { continue }
                count += 1
                network.nodes[target].machine.receive(
                    packet.span.bytes, from: Network.address(source), now: network.now)
            }
            return count
        }
        network.nodes[1].machine.meet([Network.address(0)], now: network.now)
        #expect(exchange(from: 1, to: 0) == 1)
        #expect(exchange(from: 0, to: 1) == 1)
        // The proof is lost.
        while network.nodes[1].machine.pollSend(into: &packet) != nil {}
        #expect(network.nodes[0].machine.table.entries.count == 1)
        network.nodes[1].machine.meet([Network.address(0)], now: network.now)
        #expect(exchange(from: 1, to: 0) == 1)
        #expect(network.nodes[0].machine.table.entries.count == 2)
    }

    private func machine(with view: View?, founders: Int = 1) -> (ViewMachine, Randomness) {
        let stored = Promises(disk: 7, view: view)
        let machine = ViewMachine(
            ViewMachine.Configuration(id: NodeID(name: "n0"), founders: founders),
            stored: stored,
            now: start)
        return (machine, Randomness(seed: 2))
    }

    private func own(instance: UInt64) -> Member {
        Member(
            name: "n0", address: Network.address(0), incarnation: Incarnation(instance: instance),
            metadata: Metadata(modes: .all, state: .ready, capacity: 1, disk: 7))
    }

    /// A node whose clock had gone back was neither the instance in the view nor a newer one, so it
    /// never served again.
    @Test func `a node adopts a newer instance if the view lists a later one`() {
        let view = View(
            number: 3, lineage: 1 << 40,
            servers: [View.Server(id: NodeID(name: "n0"), instance: 50)],
            voters: Voters([VoterID(node: NodeID(name: "n0"), disk: 7)]))
        var (machine, random) = machine(with: view)
        _ = machine.handle(.start, now: start, using: &random)
        let effects = machine.handle(
            .member(own(instance: 40), receivedAt: start), now: start, using: &random)
        #expect(effects.contains(.adoptNewerInstance(50)))
        let later = machine.handle(
            .member(own(instance: 51), receivedAt: start), now: start, using: &random)
        #expect(!later.contains { if case .adoptNewerInstance = $0 { true } else { false } })
    }

    /// With two of five voters dead, the other three must all agree. Each had proposed a view that
    /// another one had refused, because that voter had not detected the failures yet. Then each
    /// waited for the dead voters' answers instead of asking the living ones again.
    @Test func `a voter that disagreed gets the request again while others are silent`() {
        func voter(_ index: Int) -> Member {
            Member(
                name: "v\(index)", address: Network.address(index),
                incarnation: Incarnation(instance: 1),
                metadata: Metadata(modes: .balancer, state: .ready, disk: UInt64(index + 1)))
        }
        let members = (0..<5).map(voter)
        let view = View(
            number: 3, lineage: 1 << 40,
            servers: [View.Server(id: NodeID(name: "x"), instance: 1)],
            voters: Voters(
                members.map { VoterID(node: $0.id, disk: $0.metadata.disk) }))
        var machine = ViewMachine(
            ViewMachine.Configuration(id: members[0].id, founders: 1),
            stored: Promises(disk: 1, view: view), now: start)
        var random = Randomness(seed: 3)
        var now = start
        var asked = 0
        var waiting: [ViewEvent] =
            [.start] + members.map { .member($0, receivedAt: now) }
            + [.member(member("x", .failed, instance: 1), receivedAt: nil)]
        while start.duration(to: now) < .seconds(8) {
            let event = waiting.isEmpty ? .tick : waiting.removeFirst()
            for effect in machine.handle(event, now: now, using: &random) {
                switch effect {
                case .persist(_, let token): waiting.append(.persisted(token: token))
                case .send(let message, members[1].id):
                    guard case .prepare(let ballot, let intended) = message.body else { continue }
                    asked += 1
                    let no = ViewMessage(
                        lineage: view.lineage, .disagree(number: intended.number, ballot))
                    waiting.append(.message(no, from: members[1].id))
                default: break
                }
            }
            if waiting.isEmpty { now = now.advanced(by: .milliseconds(20)) }
        }
        #expect(asked > 3)
    }

    private func voters(_ indices: [Int]) -> Voters {
        Voters(indices.map { VoterID(node: NodeID(name: "n\($0)"), disk: UInt64($0 + 7)) })
    }

    private func balancer(
        _ index: Int, _ status: MemberStatus = .alive, state: Metadata.State = .ready
    ) -> Member {
        Member(
            name: "n\(index)", address: Network.address(index),
            incarnation: Incarnation(instance: 1), status: status,
            metadata: Metadata(modes: .balancer, state: state, disk: UInt64(index + 7)))
    }

    /// A draining voter chose the view without itself, and left before the only voter of that view
    /// had received it. That voter then waited forever for the one that had left.
    @Test func `a former voter stays until the new voters have the view`() {
        let before = View(number: 13, lineage: 1 << 40, servers: [], voters: voters([0, 1]))
        let after = View(number: 14, lineage: 1 << 40, servers: [], voters: voters([1]))
        var (machine, random) = machine(with: before)
        _ = machine.handle(.start, now: start, using: &random)
        for member in [balancer(0, state: .draining), balancer(1)] {
            _ = machine.handle(.member(member, receivedAt: start), now: start, using: &random)
        }
        let other = NodeID(name: "n1")
        func receive(_ body: ViewMessage.Body) -> [ViewEffect] {
            let message = ViewMessage(lineage: 1 << 40, body)
            return machine.handle(.message(message, from: other), now: start, using: &random)
        }
        let receiveView = receive(.chosen(after))
        #expect(!machine.isVoter)
        #expect(machine.isNeeded)
        let word = ViewEffect.send(ViewMessage(lineage: 1 << 40, .chosen(after)), to: other)
        #expect(receiveView.contains(word))
        _ = receive(.have(13))
        #expect(machine.isNeeded)
        // The node repeats the message until it is answered.
        let later = start.advanced(by: .seconds(1))
        #expect(machine.handle(.tick, now: later, using: &random).contains(word))
        _ = receive(.have(14))
        #expect(!machine.isNeeded)
        // After a restart the node can't know whether the voters have received the view.
        let (next, _) = self.machine(with: after)
        #expect(next.isNeeded)
    }

    /// The two nodes that had installed the first view left before any of its voters received it.
    @Test func `a founder stays until the voters of the first view know it`() {
        let view = View(number: 1, lineage: 1 << 40, servers: [], voters: voters([1]))
        var (machine, random) = machine(with: nil, founders: 2)
        _ = machine.handle(.start, now: start, using: &random)
        for member in [balancer(0, state: .draining), balancer(1)] {
            _ = machine.handle(.member(member, receivedAt: start), now: start, using: &random)
        }
        for (body, isNeeded) in [(.chosen(view), true), (.have(1), false)]
            as [(ViewMessage.Body, Bool)]
        {
            let message = ViewMessage(lineage: 1 << 40, body)
            _ = machine.handle(
                .message(message, from: NodeID(name: "n1")), now: start, using: &random)
            #expect(machine.number == 1 && machine.isNeeded == isNeeded)
        }
    }

    @Test func `a node confirms a view that it already has on disk`() {
        let view = View(number: 4, lineage: 1 << 40, servers: [], voters: voters([1]))
        var (machine, random) = machine(with: nil, founders: 0)
        _ = machine.handle(.start, now: start, using: &random)
        let other = NodeID(name: "n1")
        let word = ViewMessage(lineage: 1 << 40, .chosen(view))
        let answer = ViewEffect.send(ViewMessage(lineage: 1 << 40, .have(4)), to: other)
        func receiveView() -> [ViewEffect] {
            machine.handle(.message(word, from: other), now: start, using: &random)
        }
        let first = receiveView()
        #expect(!first.contains(answer))
        for case .persist(_, let token) in first {
            _ = machine.handle(.persisted(token: token), now: start, using: &random)
        }
        #expect(receiveView().contains(answer))
    }

    /// A node became a voter when it was already dead, but its failure was not detected yet. The
    /// two voters that were left were no majority of four.
    @Test func `a vote is given only to one that answers`() {
        let replicas = [balancer(0), balancer(2)].map {
            StoreView.Replica(node: $0.id, instance: $0.incarnation.instance, state: .current)
        }
        let view = View(
            number: 12, lineage: 1 << 40, servers: [], voters: voters([0, 1, 2]),
            store: StoreView(replicas: replicas))
        var (machine, random) = machine(with: view)
        var waiting: [ViewEvent] = [.start]
        for index in 0...3 { waiting.append(.member(balancer(index), receivedAt: start)) }
        let answer = ViewMessage(lineage: 1 << 40, .have(12))
        let newcomer = NodeID(name: "n3")
        var now = start
        var asked = 0
        func proposal(until end: Duration) -> View? {
            while start.duration(to: now) < end {
                let event = waiting.isEmpty ? .tick : waiting.removeFirst()
                for effect in machine.handle(event, now: now, using: &random) {
                    switch effect {
                    case .persist(_, let token): waiting.append(.persisted(token: token))
                    case .send(let message, let target):
                        if case .prepare(_, let intended) = message.body { return intended }
                        if target == newcomer, message.body == .chosen(view) { asked += 1 }
                    default: break
                    }
                }
                if waiting.isEmpty { now = now.advanced(by: .milliseconds(20)) }
            }
            return nil
        }
        // By then the newcomer has been present long enough to count as stable.
        #expect(proposal(until: .seconds(4)) == nil)
        // The newcomer's earlier answer does not show that it is still running now.
        waiting.append(.message(answer, from: newcomer))
        waiting.append(.member(balancer(1, state: .draining), receivedAt: nil))
        #expect(proposal(until: .seconds(9)) == nil)
        #expect(asked > 3)
        waiting.append(.message(answer, from: newcomer))
        let intended = proposal(until: .seconds(10))
        #expect(intended?.voters == voters([0, 2, 3]))
    }

    /// Two partitions of a cluster had each changed to another key, both for the first time. So
    /// their keyrings differ, but have the same generation.
    @Test func `of two keyrings of one generation all come to the same one`() throws {
        let keys = try [1, 2, 3].map { try #require(Key(bytes: [UInt8](repeating: $0, count: 32))) }
        for (mine, theirs) in [(0, 1), (1, 0)] {
            let ring = Keyring(primary: keys[mine], accepted: [keys[2]], generation: 4)
            let configuration = SWIMConfiguration(
                name: "n0", cluster: "c", address: Network.address(0), instance: 5, keyring: ring)
            var machine = SWIM(configuration, generator: Randomness(seed: 1), now: start)
            let manager = KeyManager()
            machine.arrange { manager.adopt([keys[theirs].bytes], generation: 4, node: &$2) }
            let winner = keys[mine].id > keys[theirs].id ? mine : theirs
            #expect(machine.keyring.primary == keys[winner])
            #expect(machine.keyring.key(keys[mine].id) != nil)
        }
    }

    /// A node whose disk failed during its proposal set a deadline in the past: an endless loop.
    @Test func `a disk that fails under a proposal leaves no deadline behind`() {
        var (machine, random) = machine(with: nil)
        var now = start
        _ = machine.handle(.start, now: now, using: &random)
        _ = machine.handle(.member(own(instance: 5), receivedAt: now), now: now, using: &random)
        for _ in 0..<20 where machine.proposer == nil {
            now = now.advanced(by: .milliseconds(100))
            _ = machine.handle(.tick, now: now, using: &random)
        }
        #expect(machine.proposer != nil)
        #expect(machine.handle(.persistFailed, now: now, using: &random).contains(.votingDisabled))
        for _ in 0..<5 {
            now = max(now, machine.nextDeadline)
            _ = machine.handle(.tick, now: now, using: &random)
            #expect(machine.nextDeadline > now)
        }
    }
}
