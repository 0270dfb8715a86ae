import Core
import TestSupport
import Testing

@testable import Gossip

@Suite struct ViewMachineTests {
    /// Crashes and restarts nodes at random, then lets them run without faults.
    private func storm(count: Int, seed: UInt64, mistake: ViewCluster.Mistake = .none)
        -> ViewCluster
    {
        var cluster = ViewCluster(count: count, seed: seed, mistake: mistake)
        cluster.lossPercent = Int.random(in: 0...30, using: &cluster.random)
        for _ in 0..<12 {
            cluster.run(for: .milliseconds(Int.random(in: 10...1_500, using: &cluster.random)))
            let node = Int.random(in: 0..<count, using: &cluster.random)
            if Bool.random(using: &cluster.random) {
                cluster.crash(node)
            } else {
                let losesDisk = Int.random(in: 0..<5, using: &cluster.random) == 0
                cluster.restart(node, losesDisk: mistake == .none && losesDisk)
            }
        }
        return cluster
    }

    @Test(arguments: [3, 4, 5])
    func `a view number has one document despite losses, duplicates and crashes`(count: Int) {
        var reached: UInt64 = 0
        for seed: UInt64 in 0..<UInt64(Rounds.sample(of: 120)) {
            let cluster = storm(count: count, seed: seed)
            #expect(cluster.faults.isEmpty, "seed \(seed): \(cluster.faults)")
            reached = max(reached, cluster.documents.keys.max() ?? 0)
        }
        #expect(reached > 3)
    }

    @Test func `without faults all nodes agree on a view that lists every server`() throws {
        for seed: UInt64 in 0..<Rounds.share(of: 20) {
            var cluster = ViewCluster(count: 5, seed: seed)
            cluster.run(for: .seconds(10))
            let last = try #require(cluster.documents.keys.max())
            #expect(cluster.numbers.allSatisfy { $0 == last })
            #expect(cluster.documents[last]?.servers.count == 5)
            #expect(cluster.documents[last]?.voters.members.count == 5)
        }
    }

    @Test func `a minority changes nothing`() throws {
        var cluster = ViewCluster(count: 5, seed: 2)
        cluster.run(for: .seconds(10))
        let before = try #require(cluster.documents.keys.max())
        for node in 0..<3 { cluster.crash(node) }
        cluster.run(for: .seconds(30))
        #expect(cluster.documents.keys.max() == before)
        for node in 0..<3 { cluster.restart(node, losesDisk: false) }
        cluster.run(for: .seconds(20))
        #expect(try #require(cluster.documents.keys.max()) > before)
        #expect(cluster.faults.isEmpty)
    }

    @Test(arguments: 3...5)
    func `voters that detect a failure one after the other remove the server in 350 ms`(count: Int)
    {
        for seed: UInt64 in 0..<Rounds.share(of: 100) {
            var cluster = ViewCluster(count: count, seed: seed)
            cluster.run(for: .seconds(10))
            (cluster.lossPercent, cluster.delayMax) = (0, .milliseconds(2))
            let victim = Int(seed) % count
            // After 200 ms of silence a voter may agree to remove the dead one. Some voters notice
            // the death 60 ms later than others.
            cluster.kill(victim, noticedWithin: .milliseconds(260))
            cluster.run(for: .milliseconds(350))
            #expect(!cluster.servers.contains(ViewCluster.id(victim)), "seed \(seed)")
        }
    }

    @Test func `a crash and a restart change no voter`() {
        for seed: UInt64 in 0..<Rounds.share(of: 50) {
            var cluster = ViewCluster(count: 3, seed: seed)
            (cluster.lossPercent, cluster.delayMax) = (0, .milliseconds(2))
            cluster.run(for: .seconds(3))
            let before = cluster.documents.count
            cluster.kill(Int(seed) % 3, noticedWithin: .milliseconds(260))
            cluster.run(for: .seconds(3))
            cluster.restart(Int(seed) % 3, losesDisk: false)
            cluster.run(for: .seconds(3))
            let later = cluster.documents.values.filter { $0.number >= before }
            #expect(later.count > 2 && later.allSatisfy { $0.voters == later[0].voters })
        }
    }

    /// Only the proposer has learned the view, and it is cut off from the former majority at once.
    @Test func `voters that have accepted a view learn it without its proposer`() throws {
        var cluster = ViewCluster(count: 3, seed: 1)
        (cluster.lossPercent, cluster.delayMax) = (0, .milliseconds(2))
        cluster.run(for: .seconds(10))
        let before = try #require(cluster.view(at: 0))
        let next = View(
            number: before.number + 1, lineage: before.lineage, servers: before.servers,
            voters: Voters([VoterID(node: ViewCluster.id(0), disk: 1)]), store: before.store)
        cluster.isLost = { from, to in from == 0 || to == 0 }
        let accept = ViewMessage(
            lineage: before.lineage, .accept(Ballot(round: 99, proposer: ViewCluster.id(0)), next))
        cluster.submit([(.message(accept, from: ViewCluster.id(0)), 1)])
        cluster.run(for: .seconds(5))
        #expect(cluster.view(at: 1) == next && cluster.view(at: 2) == next)
    }

    @Test(.tier(.check))
    func `the checks find a promise that is not written to disk`() {
        let found = (0..<3_000 as Range<UInt64>).first { seed in
            !storm(count: 3, seed: seed, mistake: .promiseNotWrittenDown).faults.isEmpty
        }
        #expect(found != nil)
    }

    @Test func `the casting vote of an earlier release's view counts twice`() {
        let pool = (0..<2).map { VoterID(node: ViewCluster.id($0), disk: 1) }
        let pair = Voters(pool, casting: pool[0].node)
        #expect(pair.isQuorum { $0 == pool[0] } && !pair.isQuorum { $0 == pool[1] })
    }

    /// Regression: a server with a full disk kept the view that it had. It then shared no room with
    /// the other servers any more, and players got no answers.
    @Test func `a node whose disk has failed stops voting and still follows views`() {
        let other = NodeID(name: "n1")
        let voters = Voters([
            VoterID(node: other, disk: 1), VoterID(node: ViewCluster.id(0), disk: 7),
        ])
        func view(_ number: UInt64) -> View {
            View(number: number, lineage: 1 << 40, servers: [], voters: voters)
        }
        var machine = ViewMachine(
            ViewMachine.Configuration(id: ViewCluster.id(0), founders: 1),
            stored: Promises(disk: 7, view: view(4)), now: .origin)
        var random = Randomness(seed: 1)
        var now = Instant.origin
        func handle(_ event: ViewEvent) -> [ViewEffect] {
            now = now.advanced(by: .milliseconds(10))
            return machine.handle(event, now: now, using: &random)
        }
        func receive(_ body: ViewMessage.Body) -> [ViewEffect] {
            handle(.message(ViewMessage(lineage: 1 << 40, body), from: other))
        }
        _ = handle(.start)
        let waiting = receive(.chosen(view(5)))
        #expect(!waiting.contains(.install(view(5))))
        let failed = handle(.persistFailed)
        #expect(failed.contains(.votingDisabled) && failed.contains(.install(view(5))))
        #expect(receive(.chosen(view(6))).contains(.install(view(6))))
        // Other nodes take the message "I have this view" for a copy on disk, so this node must not
        // send it.
        let silent = receive(.chosen(view(6))) + handle(.tick) + handle(.persistFailed)
        #expect(silent.isEmpty)
        #expect(receive(.prepare(Ballot(round: 9, proposer: other), view(7))).isEmpty)
    }

    @Test(arguments: ["nobody", "another cluster", "an older view of its own"])
    func `a former single node searches for its seeds' cluster before it resumes its own`(
        found: String
    ) {
        let voters = Voters([VoterID(node: ViewCluster.id(0), disk: 7)])
        let own = View(number: 4, lineage: 1 << 40, servers: [], voters: voters)
        var configuration = ViewMachine.Configuration(id: ViewCluster.id(0), founders: 0)
        configuration.mayHavePeers = true
        var machine = ViewMachine(
            configuration, stored: Promises(disk: 7, view: own), now: .origin)
        var random = Randomness(seed: 1)
        #expect(!machine.handle(.start, now: .origin, using: &random).contains(.install(own)))
        let lineage: UInt64 = found == "another cluster" ? 1 << 41 : 1 << 40
        let other = View(number: 2, lineage: lineage, servers: [], voters: voters)
        if found != "nobody" {
            let word = ViewMessage(lineage: lineage, .chosen(other))
            _ = machine.handle(
                .message(word, from: NodeID(name: "n1")), now: .origin, using: &random)
        }
        let later = Instant.origin.advanced(by: .seconds(3))
        _ = machine.handle(.tick, now: later, using: &random)
        #expect(machine.view == (found == "another cluster" ? other : own))
        #expect(machine.nextDeadline > later)
    }

    @Test func `a former single node starts its search once its seeds are resolved`() {
        let voters = Voters([VoterID(node: ViewCluster.id(0), disk: 7)])
        let own = View(number: 4, lineage: 1 << 40, servers: [], voters: voters)
        var configuration = ViewMachine.Configuration(id: ViewCluster.id(0), founders: 0)
        configuration.mayHavePeers = true
        var machine = ViewMachine(
            configuration, stored: Promises(disk: 7, view: own), now: .origin)
        var random = Randomness(seed: 1)
        // The resolver takes ten seconds.
        for (event, second) in [
            (.start, 0), (.seeds([], areAll: false), 0), (.tick, 9),
            (.seeds([Network.address(1)]), 10), (.tick, 11),
        ] as [(ViewEvent, Int)] {
            let now = Instant.origin.advanced(by: .seconds(second))
            _ = machine.handle(event, now: now, using: &random)
            #expect(machine.view == nil, "\(event)")
        }
        let later = Instant.origin.advanced(by: .seconds(12))
        _ = machine.handle(.tick, now: later, using: &random)
        #expect(machine.view == own)
    }

    /// Where two clusters share their gossip, both send their views to each new node.
    @Test func `a new node adopts only the views of its seeds' cluster`() {
        let voters = Voters([VoterID(node: ViewCluster.id(1), disk: 7)])
        var machine = ViewMachine(
            ViewMachine.Configuration(id: ViewCluster.id(0), founders: 0),
            stored: Promises(disk: 8),
            now: .origin)
        var random = Randomness(seed: 1)
        let members = (1...2).map { index in
            Member(
                name: "v\(index)", address: Address(ipv4: UInt32(index), port: 1),
                incarnation: Incarnation(instance: 1), status: .alive,
                metadata: Metadata(modes: .all, lineage: UInt64(index) << 40))
        }
        let words = [2, 1].map { (index: UInt64) in
            let view = View(number: 3, lineage: index << 40, servers: [], voters: voters)
            let word = ViewMessage(lineage: view.lineage, .chosen(view))
            return ViewEvent.message(word, from: ViewCluster.id(Int(index)))
        }
        let events =
            [ViewEvent.start, .seeds([members[0].address])]
            + members.map { .member($0, receivedAt: nil) } + words
        for event in events { _ = machine.handle(event, now: .origin, using: &random) }
        #expect(machine.view?.lineage == 1 << 40)
    }
}
