import Core
import Testing

@testable import Gossip

@Suite struct ViewMachineTests {
    /// Crashes and restarts nodes at random, then lets them run without faults.
    private func storm(count: Int, seed: UInt64, mistake: ViewSoup.Mistake = .none) -> ViewSoup {
        var soup = ViewSoup(count: count, seed: seed, mistake: mistake)
        soup.lossPercent = Int.random(in: 0...30, using: &soup.random)
        for _ in 0..<12 {
            soup.run(for: .milliseconds(Int.random(in: 10...1_500, using: &soup.random)))
            let node = Int.random(in: 0..<count, using: &soup.random)
            if Bool.random(using: &soup.random) {
                soup.crash(node)
            } else {
                let losesDisk = Int.random(in: 0..<5, using: &soup.random) == 0
                soup.restart(node, losesDisk: mistake == .none && losesDisk)
            }
        }
        return soup
    }

    @Test(arguments: [3, 4, 5])
    func `whatever is lost, repeated or crashes, a number has one document`(count: Int) {
        var reached: UInt64 = 0
        for seed: UInt64 in 0..<120 {
            let soup = storm(count: count, seed: seed)
            #expect(soup.faults.isEmpty, "seed \(seed): \(soup.faults)")
            reached = max(reached, soup.documents.keys.max() ?? 0)
        }
        #expect(reached > 3)
    }

    @Test func `in calm all come to the same view with everybody in it`() throws {
        for seed: UInt64 in 0..<20 {
            var soup = ViewSoup(count: 5, seed: seed)
            soup.run(for: .seconds(10))
            let last = try #require(soup.documents.keys.max())
            #expect(soup.numbers.allSatisfy { $0 == last })
            #expect(soup.documents[last]?.servers.count == 5)
            #expect(soup.documents[last]?.voters.members.count == 5)
        }
    }

    @Test func `a minority changes nothing`() throws {
        var soup = ViewSoup(count: 5, seed: 2)
        soup.run(for: .seconds(10))
        let before = try #require(soup.documents.keys.max())
        for node in 0..<3 { soup.crash(node) }
        soup.run(for: .seconds(30))
        #expect(soup.documents.keys.max() == before)
        for node in 0..<3 { soup.restart(node, losesDisk: false) }
        soup.run(for: .seconds(20))
        #expect(try #require(soup.documents.keys.max()) > before)
        #expect(soup.faults.isEmpty)
    }

    @Test(arguments: 3...5)
    func `voters that see a death one after the other do without the dead in 350 ms`(count: Int) {
        for seed: UInt64 in 0..<100 {
            var soup = ViewSoup(count: count, seed: seed)
            soup.run(for: .seconds(10))
            (soup.lossPercent, soup.delayMax) = (0, .milliseconds(2))
            let victim = Int(seed) % count
            // After 200 ms of silence a voter may agree to remove the dead one. Some voters notice
            // the death 60 ms later than others.
            soup.kill(victim, noticedWithin: .milliseconds(260))
            soup.run(for: .milliseconds(350))
            #expect(!soup.servers.contains(ViewSoup.id(victim)), "seed \(seed)")
        }
    }

    @Test func `nobody has the casting vote for long`() throws {
        for seed: UInt64 in 0..<50 {
            var soup = ViewSoup(count: 3, seed: seed)
            (soup.lossPercent, soup.delayMax) = (0, .milliseconds(2))
            var since: [UInt64: Int] = [:]
            let victim = Int(seed) % 3
            for millisecond in 0..<9_000 {
                if millisecond == 3_000 { soup.kill(victim, noticedWithin: .milliseconds(260)) }
                if millisecond == 6_000 { soup.restart(victim, losesDisk: false) }
                soup.run(for: .milliseconds(1))
                for number in soup.documents.keys where since[number] == nil {
                    since[number] = millisecond
                }
            }
            for (number, document) in soup.documents where document.voters.casting != nil {
                let time = try #require(since[number + 1]) - since[number]!
                #expect(time < 50, "seed \(seed), view \(number)")
            }
            #expect(soup.documents.values.contains { $0.voters.casting != nil })
        }
    }

    @Test func `a promise that is not written down is found out`() {
        let found = (0..<3_000 as Range<UInt64>).first { seed in
            !storm(count: 3, seed: seed, mistake: .promiseNotWrittenDown).faults.isEmpty
        }
        #expect(found != nil)
    }

    @Test func `any two quorums meet, in one view and in two that may follow each other`() {
        let pool = (0..<5).map { VoterID(node: ViewSoup.id($0), disk: 1) }
        for size in 1...5 {
            for casting in [nil] + pool[..<size].map({ Optional($0.node) }) {
                let voters = Voters(Array(pool[..<size]), casting: casting)
                #expect(voters.meets(voters))
            }
        }
        // Of two disjoint halves of the voters, only one can be a quorum.
        let pair = Voters(Array(pool[..<2]), casting: pool[0].node)
        #expect(pair.isQuorum { $0 == pool[0] } && !pair.isQuorum { $0 == pool[1] })
        #expect(!Voters([pool[0]]).meets(Voters([pool[1]])))
    }

    @Test func `quorums that meet are told from others as by parting all voters in every way`() {
        let pool = (0..<4).map { VoterID(node: ViewSoup.id($0), disk: 1) }
        let sets = (1..<1 << pool.count).flatMap { part in
            let members = pool.indices.filter { part >> $0 & 1 == 1 }.map { pool[$0] }
            return ([nil] + members.map { Optional($0.node) }).map { Voters(members, casting: $0) }
        }
        for one in sets {
            for other in sets {
                let isApart = (0..<1 << pool.count).contains { part in
                    func isIn(_ voter: VoterID) -> Bool {
                        part >> (pool.firstIndex(of: voter) ?? 0) & 1 == 1
                    }
                    return one.isQuorum(isIn) && other.isQuorum { !isIn($0) }
                }
                #expect(one.meets(other) != isApart, "\(one) and \(other)")
            }
        }
    }

    /// Regression: a server with a full disk kept the view that it had. It then shared no room with
    /// the other servers any more, and players got no answers.
    @Test func `who can write nothing any more votes no more, and follows the others`() {
        let other = NodeID(name: "n1")
        let voters = Voters([VoterID(node: other, disk: 1), VoterID(node: ViewSoup.id(0), disk: 7)])
        func view(_ number: UInt64) -> View {
            View(number: number, lineage: 1 << 40, servers: [], voters: voters)
        }
        var machine = ViewMachine(
            ViewMachine.SWIMConfiguration(id: ViewSoup.id(0), founders: 1),
            stored: Promises(disk: 7, view: view(4)), now: .origin)
        var random = Randomness(seed: 1)
        var now = Instant.origin
        func tell(_ event: ViewEvent) -> [ViewEffect] {
            now = now.advanced(by: .milliseconds(10))
            return machine.handle(event, now: now, using: &random)
        }
        func say(_ body: ViewMessage.Body) -> [ViewEffect] {
            tell(.message(ViewMessage(lineage: 1 << 40, body), from: other))
        }
        _ = tell(.start)
        let waiting = say(.chosen(view(5)))
        #expect(!waiting.contains(.install(view(5))))
        let failed = tell(.persistFailed)
        #expect(failed.contains(.muted) && failed.contains(.install(view(5))))
        #expect(say(.chosen(view(6))).contains(.install(view(6))))
        // Other nodes take the message "I have this view" for a copy on disk, so this node must not
        // send it.
        let silent = say(.chosen(view(6))) + tell(.tick) + tell(.persistFailed)
        #expect(silent.isEmpty)
        #expect(say(.prepare(Ballot(round: 9, proposer: other), view(7))).isEmpty)
    }

    @Test(arguments: ["nobody", "another cluster", "an older view of its own"])
    func `a node that was alone and is to join looks around before it goes on`(found: String) {
        let voters = Voters([VoterID(node: ViewSoup.id(0), disk: 7)])
        let own = View(number: 4, lineage: 1 << 40, servers: [], voters: voters)
        var configuration = ViewMachine.SWIMConfiguration(id: ViewSoup.id(0), founders: 0)
        configuration.hasSeeds = true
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

    @Test func `a node that was alone looks around once it knows whom to ask`() {
        let voters = Voters([VoterID(node: ViewSoup.id(0), disk: 7)])
        let own = View(number: 4, lineage: 1 << 40, servers: [], voters: voters)
        var configuration = ViewMachine.SWIMConfiguration(id: ViewSoup.id(0), founders: 0)
        configuration.hasSeeds = true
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
    @Test func `a newcomer takes up the views of those whom it was told to join`() {
        let voters = Voters([VoterID(node: ViewSoup.id(1), disk: 7)])
        var machine = ViewMachine(
            ViewMachine.SWIMConfiguration(id: ViewSoup.id(0), founders: 0),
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
            return ViewEvent.message(word, from: ViewSoup.id(Int(index)))
        }
        let events =
            [ViewEvent.start, .seeds([members[0].address])]
            + members.map { .member($0, heard: nil) } + words
        for event in events { _ = machine.handle(event, now: .origin, using: &random) }
        #expect(machine.view?.lineage == 1 << 40)
    }
}
