import Core
import Testing

@testable import Gossip

/// Tests of which nodes become voters, according to the evidence of one node.
@Suite struct VoterChoiceTests {
    /// A node's evidence, and the view that results from it if all voters agree at once.
    private struct Observer {
        var evidence: Evidence
        var view: View
        var now = Instant.origin.advanced(by: .seconds(100))
        private var instances: UInt64 = 0

        /// - Parameter voters: the voters of the first view. All of them have been present for
        ///   long.
        init(_ voters: [String], volatile: Set<String> = []) {
            func disk(_ name: String) -> UInt64 { volatile.contains(name) ? .max : 1 }
            let start = now
            evidence = Evidence(own: NodeID(name: voters[0]), timing: ViewTiming(), now: start)
            view = View(
                number: 1, lineage: 1 << 40, servers: [],
                voters: Voters(voters.map { VoterID(node: NodeID(name: $0), disk: disk($0)) }))
            for name in voters { record(name, disk: disk(name)) }
            pass(.seconds(10))
        }

        mutating func record(
            _ name: String, _ status: MemberStatus = .alive, disk: UInt64 = 1,
            state: Metadata.State = .ready, isNewLife: Bool = false,
            change: (inout Metadata) -> Void = { _ in }
        ) {
            if isNewLife { instances += 1 }
            let modes: Metadata.Modes = name.hasPrefix("b") ? .balancer : .server
            var metadata = Metadata(modes: modes, state: state, capacity: 1, disk: disk)
            change(&metadata)
            evidence.update(
                Member(
                    name: name, address: Network.address(1),
                    incarnation: Incarnation(instance: 1 + instances), status: status,
                    metadata: metadata),
                receivedAt: status == .alive ? now : nil, now: now)
        }

        /// Installs one planned view after the other until the plan has no change left.
        ///
        /// - Returns: the voters of each of these views.
        @discardableResult
        mutating func applyPlans() -> [Voters] {
            var steps: [Voters] = []
            while let next = ViewPlan(evidence: evidence, now: now).next(after: view) {
                if next.voters != view.voters { steps.append(next.voters) }
                view = next
            }
            return steps
        }

        @discardableResult
        mutating func pass(_ time: Duration) -> [Voters] {
            now = now.advanced(by: time)
            return applyPlans()
        }

        var names: Set<NodeID> { Set(view.voters.members.map(\.node)) }
    }

    private func ids(_ names: String...) -> Set<NodeID> { Set(names.map { NodeID(name: $0) }) }

    @Test func `a new server votes once it was there for three seconds`() {
        var observer = Observer(["b1"])
        for name in ["s1", "s2"] { observer.record(name) }
        observer.pass(.milliseconds(2_900))
        #expect(observer.names == ids("b1"))
        #expect(observer.view.servers.count == 2)
        let deadline = ViewPlan(evidence: observer.evidence, now: observer.now)
            .deadline(for: observer.view)
        #expect(deadline == observer.now.advanced(by: .milliseconds(100)))
        observer.pass(.milliseconds(100))
        #expect(observer.names == ids("b1", "s1", "s2"))
    }

    /// Regression: six such servers were enough to leave a cluster without a majority forever.
    @Test func `servers that crash after they joined never vote`() {
        var observer = Observer(["b1"])
        observer.record("s1")
        for number in 0..<20 {
            observer.record("x\(number)")
            #expect(observer.pass(.milliseconds(200)).isEmpty)
            // Some crashes are detected late.
            observer.pass(.milliseconds(number % 4 * 400))
            observer.record("x\(number)", .failed)
            #expect(observer.pass(.milliseconds(100)).isEmpty)
        }
        #expect(observer.names == ids("b1"))
    }

    @Test(arguments: [3, 5], [MemberStatus.failed, .left])
    func `a stop or a failure lowers no number of voters`(count: Int, status: MemberStatus) {
        var observer = Observer((1...count).map { "b\($0)" })
        for number in 1...count {
            if status == .left { observer.record("b\(number)", state: .draining) }
            #expect(observer.applyPlans().isEmpty)
            observer.record("b\(number)", status)
            #expect(observer.pass(.seconds(60)).isEmpty)
        }
    }

    @Test(arguments: [(3, 1), (5, 3)], ["leave", "forget"])
    func `an operator lowers the number`(counts: (before: Int, after: Int), command: String) {
        var observer = Observer((1...counts.before).map { "b\($0)" })
        if command == "leave" {
            observer.record("b1", state: .draining) { $0.isRetiring = true }
        } else {
            observer.record("b1", .failed)
            observer.evidence.dismiss(NodeID(name: "b1"), instance: 1)
        }
        #expect(observer.applyPlans().map(\.members.count) == [counts.after])
        #expect(!observer.names.contains(NodeID(name: "b1")))
    }

    @Test func `another node takes the place of a missing voter in one view`() {
        var observer = Observer(["b1", "b2", "b3"])
        observer.record("s1")
        observer.pass(.seconds(5))
        observer.record("b3")
        observer.record("b3", .failed)
        // It is not certain yet that b3 is dead.
        #expect(observer.applyPlans().isEmpty)
        #expect(observer.pass(.seconds(2)).count == 1)
        #expect(observer.names == ids("b1", "b2", "s1"))
    }

    @Test func `a missing voter does not count for a larger number`() {
        var observer = Observer(["b1", "b2", "b3"])
        observer.record("b3", .failed)
        for name in ["s1", "s2"] { observer.record(name) }
        observer.pass(.seconds(5))
        #expect(observer.names.count == 3 && !observer.names.contains(NodeID(name: "b3")))
    }

    @Test func `a voter that is back with another disk replaces itself at once`() {
        var observer = Observer(["b1", "b2", "b3"])
        observer.record("b3", disk: 2, isNewLife: true)
        #expect(observer.applyPlans().count == 1)
        #expect(observer.view.voters.contains(VoterID(node: NodeID(name: "b3"), disk: 2)))
    }

    @Test func `the third node is awaited until it votes, and a fourth is not`() {
        var observer = Observer(["b1"])
        func awaited() -> Set<NodeID> {
            Set(
                VoterSelection(evidence: observer.evidence, now: observer.now).awaited(
                    in: observer.view))
        }
        observer.record("s1")
        #expect(awaited().isEmpty)
        observer.record("s2")
        #expect(awaited() == ids("s1", "s2"))
        observer.pass(.seconds(3))
        observer.record("b2")
        #expect(awaited().isEmpty)
    }

    @Test func `the last voter that leaves gives its vote to a new node, if there is no other`() {
        var observer = Observer(["b1"])
        observer.record("s1")
        observer.record("b1", state: .draining)
        observer.applyPlans()
        #expect(observer.names == ids("s1"))
    }

    @Test func `nodes that start together with the founders vote at once`() {
        for (founders, count) in [(1, 1), (2, 3), (3, 5)] {
            var evidence = Evidence(
                own: NodeID(name: "n0"), timing: ViewTiming(), founders: founders, now: .origin)
            for number in 0..<7 {
                if number == founders { evidence.recordFounding(now: .origin) }
                let member = Member(
                    name: "n\(number)", address: Network.address(1),
                    incarnation: Incarnation(instance: 1), metadata: Metadata())
                evidence.update(member, receivedAt: nil, now: .origin)
            }
            let stable = (0..<7).count { evidence.stableFrom(NodeID(name: "n\($0)")) == .origin }
            #expect(stable == count)
        }
    }

    @Test(arguments: [(1, 1), (2, 3), (3, 3), (4, 3), (5, 5)], ["auto-", "b1"])
    func `nodes that may end at once vote only as the third beside two others`(
        counts: (lasting: Int, voters: Int), prefix: String
    ) {
        var observer = Observer(["s0"])
        for number in 1..<counts.lasting { observer.record("s\(number)") }
        for number in 1...9 { observer.record("\(prefix)\(number)", disk: .max) }
        observer.pass(.seconds(3))
        let voters = observer.view.voters.members
        #expect(voters.count == counts.voters)
        #expect(voters.count(where: \.isVolatile) == (counts.lasting == 2 ? 1 : 0))
    }

    @Test func `only a server with a scaler's name was launched`() {
        let names = ["auto-1", "auto-20", "auto-", "auto-01", "auto-x", "auto1", "s1"]
        #expect(names.filter(LaunchedNode.isName) == ["auto-1", "auto-20"])
    }

    @Test(arguments: ["b9", "auto-1"])
    func `a voter with a disk gives its place to no node without one`(name: String) {
        for voters in [["b1"], ["b1", "b2", "b3"]] {
            var observer = Observer(voters)
            observer.record(name, disk: .max)
            observer.record("b1", state: .draining)
            #expect(observer.pass(.seconds(5)).isEmpty)
        }
    }

    @Test func `the only voter gives its vote to a launched server if it has no disk`() {
        var observer = Observer(["b1"], volatile: ["b1"])
        observer.record("auto-1", disk: .max)
        observer.record("b1", disk: .max, state: .draining)
        observer.applyPlans()
        #expect(observer.names == ids("auto-1"))
    }

    @Test func `a launched voter keeps its vote until a new node is stable`() {
        var observer = Observer(["auto-1"])
        observer.record("s1")
        #expect(observer.pass(.seconds(1)).isEmpty)
        observer.pass(.seconds(2))
        #expect(observer.names == ids("s1"))
    }

    @Test(arguments: [2, 3, 4])
    func `a change that an earlier release has begun ends in one view`(count: Int) {
        var observer = Observer((1...max(count, 3)).map { "s\($0)" })
        let begun = (1...count).map { VoterID(node: NodeID(name: "s\($0)"), disk: 1) }
        observer.view = View(
            number: 9, lineage: 1 << 40, servers: [], voters: Voters(begun, casting: begun[0].node))
        #expect(observer.applyPlans().count == 1)
        #expect(observer.names.count == 3 && observer.view.voters.casting == nil)
    }

    @Test func `a jump of the clock makes no new node stable`() {
        var random = Randomness(seed: 1)
        var machine = ViewMachine(
            .init(id: NodeID(name: "b1"), founders: 0), stored: Promises(disk: 1), now: .origin)
        let member = Member(
            name: "s1", address: Network.address(1), incarnation: Incarnation(instance: 1),
            metadata: Metadata())
        for event in [ViewEvent.start, .member(member, receivedAt: .origin)] {
            _ = machine.handle(event, now: .origin, using: &random)
        }
        let later = Instant.origin.advanced(by: .seconds(20))
        _ = machine.handle(.tick, now: later, using: &random)
        #expect(machine.evidence.stableFrom(member.id) > later.advanced(by: .seconds(2)))
    }
}
