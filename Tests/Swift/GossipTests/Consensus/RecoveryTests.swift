import Core
import Testing

@testable import Gossip

/// Tests of `hokmd recover` in the view machines of five voters, of which 2, 3 and 4 get lost.
@Suite struct RecoveryTests {
    /// View machines whose messages and writes take no time.
    private struct Nodes {
        let ids = (0..<5).map(ViewCluster.id)
        var machines: [ViewMachine] = []
        var effects = [[ViewEffect]](repeating: [], count: 5)
        /// The nodes that receive messages.
        var reachable: Set<Int> = [0, 1]
        private var now = Instant.origin
        private var random = Randomness(seed: 1)

        init() {
            let view = View(
                number: 9, lineage: 1 << 40, servers: ids.map { View.Server(id: $0, instance: 1) },
                voters: Voters(ids.map { VoterID(node: $0, disk: 1) }),
                store: StoreView(
                    replicas: ids.prefix(2).map { .init(node: $0, instance: 1, state: .current) }))
            machines = ids.map {
                ViewMachine(
                    .init(id: $0, founders: 0), stored: Promises(disk: 1, view: view), now: .origin)
            }
            for index in ids.indices { handle(.start, at: index) }
            show([0, 1, 2, 3, 4], as: .alive, to: [0, 1, 2, 3, 4])
        }

        static func afterLoss(for time: Duration = .seconds(10)) -> Nodes {
            var nodes = Nodes()
            nodes.show([2, 3, 4], as: .failed, to: [0, 1])
            nodes.pass(time)
            return nodes
        }

        mutating func show(
            _ subjects: [Int], as status: MemberStatus, disk: UInt64 = 1, to observers: [Int]
        ) {
            for subject in subjects {
                let member = Member(
                    name: "v\(subject)", address: Network.address(1),
                    incarnation: Incarnation(instance: 1), status: status,
                    metadata: Metadata(
                        modes: .all, state: .ready, capacity: 1, disk: disk,
                        lineage: machines[subject].lineage))
                for index in observers { handle(.member(member, receivedAt: now), at: index) }
            }
        }

        mutating func pass(_ time: Duration) {
            now = now.advanced(by: time)
            for index in reachable.sorted() { handle(.tick, at: index) }
        }

        @discardableResult
        mutating func recover(_ lost: [Int] = [2, 3, 4], at index: Int = 0) -> RecoveryRefusal? {
            effects[index] = []
            handle(.recover(lost: Set(lost.map { ids[$0] })), at: index)
            for case .recovery(.failure(let refusal)) in effects[index] { return refusal }
            return nil
        }

        /// The view with which a shut-out node starts again.
        func viewAfterShutOut(_ index: Int) -> View? {
            for case .shutOut(let record) in effects[index] { return record.view }
            return nil
        }

        mutating func handle(_ event: ViewEvent, at first: Int) {
            var queue = [(event, first)][...]
            while let (event, index) = queue.popFirst() {
                for effect in machines[index].handle(event, now: now, using: &random) {
                    effects[index].append(effect)
                    if case .persist(_, let token) = effect {
                        queue.append((.persisted(token: token), index))
                    } else if case .send(let message, let id) = effect,
                        let target = reachable.first(where: { ids[$0] == id })
                    {
                        queue.append((.message(message, from: ids[index]), target))
                    }
                }
            }
        }
    }

    @Test func `the survivors continue with the next number and keep their servers`() throws {
        var nodes = Nodes.afterLoss()
        #expect(nodes.recover() == nil)
        // The metadata of both still has the former lineage.
        nodes.pass(.seconds(2))
        for machine in nodes.machines.prefix(2) {
            let view = try #require(machine.installed)
            #expect(view.number == 10 && Lineage.supersedes(view.lineage, 1 << 40))
            #expect(view.servers.map(\.id) == nodes.ids.prefix(2).sorted())
            #expect(machine.seesMajority)
        }
    }

    @Test func `an answer that a paused node reads too late recovers nothing`() throws {
        var nodes = Nodes.afterLoss()
        nodes.reachable = [1]
        #expect(nodes.recover() == nil)
        let lineage = try #require(nodes.machines[0].recovery.requested)
        nodes.pass(.seconds(60))
        let answer = ViewMessage(lineage: 1 << 40, .recoveryAnswer(lineage: lineage, agrees: true))
        nodes.handle(.message(answer, from: nodes.ids[1]), at: 0)
        nodes.handle(.tick, at: 0)
        #expect(nodes.machines[0].installed?.number == 9)
    }

    @Test func `it is refused with a majority, and soon after its loss`() {
        var nodes = Nodes()
        #expect(nodes.recover() == .hasMajority)
        nodes = .afterLoss(for: .seconds(4))
        #expect(nodes.recover() == .tooEarly(.seconds(6)))
    }

    @Test func `the operator must name each missing voter, and no running node`() {
        var nodes = Nodes.afterLoss()
        #expect(nodes.recover([2, 3]) == .unconfirmed(missing: nodes.ids[2...].sorted()))
        #expect(nodes.recover([1, 2, 3, 4]) == .alive([nodes.ids[1]]))
        #expect(nodes.machines[0].number == 9)
    }

    @Test func `it is refused while another survivor reaches a lost node`() {
        var nodes = Nodes.afterLoss()
        // With another disk the node gives that survivor no majority.
        nodes.show([2], as: .alive, disk: 2, to: [1])
        #expect(nodes.recover() == .opposed(by: nodes.ids[1]))
        #expect(nodes.machines[0].number == 9)
    }

    @Test func `it is refused if a survivor does not answer`() {
        var nodes = Nodes.afterLoss()
        nodes.reachable = [0]
        nodes.recover()
        nodes.pass(.seconds(3))
        #expect(nodes.effects[0].contains(.recovery(.failure(.unanswered(by: [nodes.ids[1]])))))
        #expect(nodes.machines[0].number == 9)
    }

    @Test func `it is refused if a voter returns before the last answer`() {
        var nodes = Nodes.afterLoss()
        nodes.reachable = [0]
        nodes.recover()
        nodes.show([2], as: .alive, to: [0])
        nodes.reachable = [0, 1]
        nodes.pass(.seconds(1))
        #expect(nodes.effects[0].contains(.recovery(.failure(.hasMajority))))
    }

    @Test func `of two recoveries at once only one succeeds`() {
        var nodes = Nodes.afterLoss()
        nodes.reachable = [1]
        nodes.recover()
        #expect(nodes.recover(at: 1) == .busy)
        nodes.reachable = [0, 1]
        nodes.pass(.seconds(1))
        #expect(nodes.machines[1].number == 10)
        #expect(nodes.machines[0].installed == nodes.machines[1].installed)
    }

    @Test func `a majority that went on behind a cut is shut out when it returns`() {
        var nodes = Nodes.afterLoss()
        nodes.recover()
        let recovered = nodes.machines[0].installed
        nodes.reachable = [2, 3, 4]
        nodes.show([0, 1], as: .failed, to: [2, 3, 4])
        for _ in 0..<4 { nodes.pass(.seconds(1)) }
        for index in 2...4 { nodes.handle(.dismiss(nodes.ids[0]), at: index) }
        for _ in 0..<4 { nodes.pass(.seconds(1)) }
        #expect(nodes.machines[2].number > 10)
        nodes.reachable = [0, 1, 2, 3, 4]
        nodes.show([2, 3, 4], as: .alive, to: [0, 1])
        nodes.pass(.seconds(5))
        for index in 2...4 { #expect(nodes.viewAfterShutOut(index) == recovered) }
        #expect(nodes.machines[0].installed == recovered)
    }

    @Test func `of two parts that were recovered apart, one is shut out`() {
        var nodes = Nodes.afterLoss()
        nodes.recover()
        nodes.reachable = [2]
        nodes.show([0, 1, 3, 4], as: .failed, to: [2])
        nodes.pass(.seconds(10))
        #expect(nodes.recover([0, 1, 3, 4], at: 2) == nil)
        nodes.reachable = [0, 2]
        nodes.show([0, 2], as: .alive, to: [0, 2])
        #expect([0, 2].compactMap(nodes.viewAfterShutOut).count == 1)
    }

    @Test func `its messages keep their bytes`() {
        let one: [UInt8] = [1, 0, 0, 0, 0, 0, 0, 0]
        let request = ViewMessage.Body.recover(lineage: 1, after: 9, absent: [NodeID(rawValue: 1)])
        let answer = ViewMessage.Body.recoveryAnswer(lineage: 1, agrees: true)
        #expect(
            ViewMessage(lineage: 1, request).encode()
                == [one, [8], one, [9, 1], one].flatMap { $0 })
        #expect(ViewMessage(lineage: 1, answer).encode() == [one, [9], one, [1]].flatMap { $0 })
    }
}
