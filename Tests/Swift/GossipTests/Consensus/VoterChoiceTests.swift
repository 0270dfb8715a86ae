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
        init(_ voters: [String]) {
            let start = now
            evidence = Evidence(own: NodeID(name: voters[0]), timing: ViewTiming(), now: start)
            view = View(
                number: 1, lineage: 1 << 40, servers: [],
                voters: Voters(voters.map { VoterID(node: NodeID(name: $0), disk: 1) }))
            for name in voters { record(name) }
            pass(.seconds(10))
        }

        mutating func record(
            _ name: String, _ status: MemberStatus = .alive, disk: UInt64 = 1,
            state: Metadata.State = .ready, isNewLife: Bool = false
        ) {
            if isNewLife { instances += 1 }
            let modes: Metadata.Modes = name.hasPrefix("b") ? .balancer : .server
            evidence.update(
                Member(
                    name: name, address: Network.address(1),
                    incarnation: Incarnation(instance: 1 + instances), status: status,
                    metadata: Metadata(modes: modes, state: state, capacity: 1, disk: disk)),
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

    @Test func `a dead voter is removed before a new one is added`() {
        var observer = Observer(["b1", "b2", "b3"])
        observer.record("s1")
        observer.pass(.seconds(5))
        observer.record("b3")
        observer.record("b3", .failed)
        // It is not certain yet that b3 is dead.
        #expect(observer.applyPlans().isEmpty)
        let steps = observer.pass(.seconds(2))
        #expect(observer.names == ids("b1", "b2", "s1"))
        for voters in steps {
            // b1 and b2 are a quorum of every step, so the cluster can continue without b3 and s1.
            #expect(voters.isQuorum { ids("b1", "b2").contains($0.node) }, "\(voters)")
        }
    }

    @Test func `an even set of voters stays until a new member is stable`() {
        var observer = Observer(["b1", "b2", "b3", "b4", "b5"])
        observer.record("b5", .failed)
        observer.record("s1")
        observer.pass(.seconds(2))
        #expect(observer.names == ids("b1", "b2", "b3", "b4"))
        observer.pass(.seconds(1))
        #expect(observer.names == ids("b1", "b2", "b3", "b4", "s1"))
    }

    @Test func `a node that restarts with its disk has proved stable, one with another has not`() {
        var observer = Observer(["b1", "b2", "b3"])
        for name in ["b2", "b3"] { observer.record(name, .failed) }
        observer.pass(.seconds(2))
        #expect(observer.names == ids("b1"))
        observer.record("b2", isNewLife: true)
        observer.record("b3", disk: 2, isNewLife: true)
        observer.applyPlans()
        #expect(!observer.names.contains(NodeID(name: "b3")))
        observer.pass(.seconds(3))
        #expect(observer.names == ids("b1", "b2", "b3"))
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

    /// The nodes that operators started must be a majority without the servers that a scaler
    /// launched.
    @Test(arguments: [(1, 9, 0), (2, 0, 0), (2, 9, 1), (3, 1, 0), (3, 9, 2), (4, 9, 1), (5, 9, 0)])
    func `launched servers offer as many votes as can be lost at once`(
        others: Int, launched: Int, wanted: Int
    ) {
        var observer = Observer((0..<others).map { "b\($0)" })
        let names = (0..<launched).map { "auto-\($0 + 1)" }
        for name in names { observer.record(name, disk: 0) }
        func offering() -> [String] {
            let plan = VoterSelection(evidence: observer.evidence, now: observer.now)
            return names.filter { plan.needsLaunchedVoter(NodeID(name: $0), in: observer.view) }
        }
        #expect(offering().count == wanted)
        for name in offering() { observer.record(name) }
        observer.pass(.seconds(3))
        #expect(observer.view.voters.members.count == [1, 1, 3, 3, 5][min(others + wanted, 5) - 1])
        let people = Set((0..<others).map { NodeID(name: "b\($0)") })
        #expect(observer.view.voters.isQuorum { people.contains($0.node) })
        #expect(offering().count == wanted)
    }

    @Test func `launched servers get no vote on account of members that are not stable yet`() {
        var observer = Observer(["b1"])
        for name in ["auto-1", "auto-2"] { observer.record(name, disk: 0) }
        observer.pass(.seconds(5))
        for name in ["s1", "s2", "auto-1", "auto-2"] { observer.record(name) }
        #expect(observer.pass(.seconds(1)).isEmpty)
        for voters in observer.pass(.seconds(2)) {
            #expect(voters.isQuorum { ids("b1", "s1", "s2").contains($0.node) }, "\(voters)")
        }
        #expect(observer.names == ids("b1", "s1", "s2", "auto-1", "auto-2"))
    }

    @Test(arguments: 1...8)
    func `a launched server does not get the casting vote`(number: Int) {
        var observer = Observer(["b1", "b2", "auto-\(number)"])
        observer.record("b2", .failed)
        for voters in observer.pass(.seconds(2)) {
            #expect(voters.isQuorum { ids("b1", "b2").contains($0.node) }, "\(voters)")
        }
        #expect(observer.names == ids("b1"))
    }

    @Test func `a launched server keeps its vote while another voter is missing`() {
        var observer = Observer(["b1", "b2", "auto-1"])
        observer.record("b2", .failed)
        func isWanted() -> Bool {
            VoterSelection(evidence: observer.evidence, now: observer.now)
                .needsLaunchedVoter(NodeID(name: "auto-1"), in: observer.view)
        }
        #expect(isWanted())
        observer.pass(.seconds(2))
        #expect(observer.names == ids("b1"))
        #expect(!isWanted())
    }

    @Test func `a launched server keeps its vote while another voter has lost its disk`() {
        var observer = Observer(["b1", "b2", "auto-1"])
        observer.record("b2", disk: 2, isNewLife: true)
        observer.record("b3")
        let selection = VoterSelection(evidence: observer.evidence, now: observer.now)
        #expect(selection.needsLaunchedVoter(NodeID(name: "auto-1"), in: observer.view))
    }

    @Test func `only a server with a scaler's name was launched`() {
        let names = ["auto-1", "auto-20", "auto-", "auto-01", "auto-x", "auto1", "s1"]
        #expect(names.filter(LaunchedServer.isName) == ["auto-1", "auto-20"])
    }

    @Test func `no running voter is removed while others are missing`() {
        var observer = Observer(["s1", "s2", "s3", "s4", "s5"])
        observer.record("s1", state: .draining)
        for name in ["s4", "s5"] {
            observer.record(name)
            observer.record(name, .failed)
        }
        #expect(observer.applyPlans().isEmpty)
        for voters in observer.pass(.seconds(2)) {
            #expect(voters.isQuorum { ids("s1", "s2", "s3").contains($0.node) }, "\(voters)")
        }
        #expect(observer.names.isSubset(of: ids("s2", "s3")))
    }

    /// Each of the nodes with a disk stays, drains or has left.
    @Test(arguments: [(2, 1), (3, 2), (4, 1)])
    func `launched servers are never needed for a quorum while other nodes stop`(
        others: Int, launched: Int
    ) {
        let names = (0..<others).map { "b\($0)" }
        let durable = Set(names.map { NodeID(name: $0) })
        for var states in 0..<names.reduce(1, { count, _ in count * 3 }) {
            var observer = Observer(names + (1...launched).map { "auto-\($0)" })
            var staying = durable
            for name in names {
                defer { states /= 3 }
                guard states % 3 > 0 else { continue }
                observer.record(name, states % 3 == 1 ? .alive : .left, state: .draining)
                staying.remove(NodeID(name: name))
            }
            let evidence = observer.evidence
            guard observer.view.voters.isQuorum({ evidence.isPresent($0.node) }) else { continue }
            for voters in observer.applyPlans() + observer.pass(.seconds(2)) {
                #expect(voters.isQuorum { durable.contains($0.node) }, "\(voters)")
                #expect(voters.isQuorum { evidence.isPresent($0.node) }, "\(voters)")
            }
            #expect(
                staying.isEmpty
                    ? observer.names.isSuperset(of: durable)
                    : observer.names.intersection(durable).isSubset(of: staying))
        }
    }

    @Test(arguments: ["b2", "s1"])
    func
        `the last node with a disk gives its vote to a balancer without one, but to no such server`(
            name: String
        )
    {
        var observer = Observer(["b1"])
        observer.record(name, disk: .max)
        observer.pass(.seconds(5))
        observer.record("b1", state: .draining)
        observer.applyPlans()
        #expect(observer.names == ids(name == "b2" ? "b2" : "b1"))
    }

    @Test func `a new node gets the last vote rather than a launched server`() {
        var observer = Observer(["b1", "b2", "auto-1"])
        observer.record("b3")
        for name in ["b1", "b2"] { observer.record(name, state: .draining) }
        observer.applyPlans()
        #expect(observer.names == ids("b3"))
    }

    @Test func `a launched voter keeps its vote until a new node is stable`() {
        var observer = Observer(["auto-1"])
        observer.record("s1")
        #expect(observer.pass(.seconds(1)).isEmpty)
        observer.pass(.seconds(2))
        #expect(observer.names == ids("s1"))
    }

    @Test(arguments: ["s1", "s2"])
    func `of a pair that shrinks, the casting voter stays`(name: String) {
        var observer = Observer(["s1", "s2"])
        let pair = ids("s1", "s2").map { VoterID(node: $0, disk: 1) }
        observer.view = View(
            number: 9, lineage: 1 << 40, servers: [],
            voters: Voters(pair, casting: NodeID(name: name)))
        observer.applyPlans()
        #expect(observer.names == ids(name))
    }

    @Test(arguments: ["b1", "b2"])
    func `the durable voters keep their casting vote until another one has joined them`(
        casting: String
    ) {
        var observer = Observer(["b1", "b2", "b3", "s1", "s2"])
        for name in ["s1", "s2"] { observer.record(name, disk: .max) }
        observer.pass(.seconds(10))
        observer.view = View(
            number: 99, lineage: 1 << 40, servers: [],
            voters: Voters(
                observer.view.voters.members.filter { $0.node != NodeID(name: "b3") },
                casting: NodeID(name: casting)))
        for voters in observer.applyPlans() {
            #expect(voters.isQuorum { !$0.isVolatile }, "\(voters)")
        }
        #expect(observer.names == ids("b1", "b2", "b3", "s1", "s2"))
    }

    /// Found by cluster seed 791592604509.
    @Test func `the durable voters become a quorum again when one of them has lost its disk`() {
        let names = ["b1", "b2", "b3", "auto-1", "auto-2"]
        var observer = Observer(names)
        observer.view = View(
            number: 99, lineage: 1 << 40, servers: [],
            voters: Voters(
                names.map { VoterID(node: NodeID(name: $0), disk: 1) }.sorted(),
                casting: NodeID(name: "b1")))
        observer.record("b3", disk: 2)
        let steps = observer.applyPlans()
        #expect(!steps.isEmpty)
        for voters in steps {
            #expect(
                voters.isQuorum { ids("b1", "b2").contains($0.node) || $0.disk == 2 }, "\(voters)")
        }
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
