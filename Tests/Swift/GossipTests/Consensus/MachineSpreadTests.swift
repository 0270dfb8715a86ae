import Core
import Testing

@testable import Gossip

/// Tests of how views spread voters and copies over machines and zones.
@Suite struct MachineSpreadTests {
    /// A cluster whose nodes agree at once. A node is `NAME@MACHINE`, or `NAME@MACHINE@ZONE`. Names
    /// with `b` are balancers, and those with `v` have no state directory.
    private struct Cluster {
        var evidence = Evidence(own: NodeID(name: "none"), timing: ViewTiming(), now: .origin)
        var view: View
        var now = Instant.origin

        /// The nodes join one after the other.
        init(_ nodes: String) {
            let first = VoterID(node: NodeID(name: String(nodes.prefix { $0 != "@" })), disk: 1)
            view = View(number: 1, lineage: 1 << 40, servers: [], voters: Voters([first]))
            for node in nodes.split(separator: " ") { announce(String(node)) }
        }

        mutating func announce(
            _ node: String, _ status: MemberStatus = .alive, instance: UInt64 = 1
        ) {
            let words = "\(node)@".split(separator: "@", omittingEmptySubsequences: false)
            var metadata = Metadata(
                modes: node.hasPrefix("b") ? .balancer : .server, state: .ready, capacity: 1,
                zone: String(words[2]),
                disk: node.hasPrefix("auto") || node.hasPrefix("v") ? .max : 1)
            metadata.machine = String(words[1])
            let member = Member(
                name: String(words[0]), address: Network.address(1),
                incarnation: Incarnation(instance: instance), status: status, metadata: metadata)
            evidence.update(member, receivedAt: now, now: now)
            now = now.advanced(by: .seconds(60))
            for _ in 0..<40 {
                guard let next = ViewPlan(evidence: evidence, now: now).next(after: view) else {
                    return
                }
                #expect(ViewRules.voterAgrees(to: next, after: view, evidence: evidence, now: now))
                view = next
            }
            Issue.record("the views do not settle: \(evidence.present)")
        }

        var voters: [Member] { view.voters.members.compactMap { evidence.member($0.node) } }
        var voterNames: String { voters.map(\.name).sorted().joined(separator: " ") }

        func mostVotes(_ domain: FailureDomain) -> Int {
            Dictionary(grouping: voters) { domain.name(of: $0.metadata) }.values.map(\.count).max()!
        }

        /// The groups that have both the owner and the successor of some room.
        func withBothCopies(_ domain: FailureDomain) -> Set<String> {
            let placement = Rendezvous(view)
            return Set(
                (UInt32(0)..<200).compactMap { code in
                    guard let place = placement.place(PlacementKey(code: code)) else { return nil }
                    let names = [place.owner, place.successor ?? place.owner].map {
                        domain.name(of: evidence.member($0)!.metadata)
                    }
                    return names[0] == names[1] ? names[0] : nil
                })
        }
    }

    @Test func `launched servers give their machine neither the majority nor both copies`() {
        let cluster = Cluster("s1@x auto-1@x auto-2@x s2@y s3@z")
        #expect(cluster.voterNames == "s1 s2 s3")
        #expect(cluster.withBothCopies(.machine) == [])
    }

    @Test func `five nodes vote where five can be spread`() {
        let cluster = Cluster("b1@x b2@x b3@x s1@y s2@y s3@z")
        #expect(cluster.voters.count == 5 && cluster.mostVotes(.machine) == 2)
    }

    @Test func `a launched server on a third machine gets the third vote`() {
        #expect(Cluster("s1@x s2@y auto-1@x auto-2@y auto-3@z").voterNames == "auto-3 s1 s2")
    }

    @Test func `voters are spread over zones without a region`() {
        let cluster = Cluster("b1@u@a b2@v@a b3@w@a s1@x@b s2@y@c")
        #expect(cluster.voters.count == 3 && cluster.mostVotes(.zone) == 1)
    }

    @Test(arguments: ["v1@y v2@z", "auto-1@y auto-2@z"])
    func `no spread takes the majority from the nodes with disks`(others: String) {
        #expect(Cluster("b1@x b2@x b3@x " + others).voterNames.contains("b1 b2 b3"))
    }

    @Test(arguments: [
        "s1@x@a s2@x@a s3@y@a", "s1@x@a s2@x s3@y@b", "s1@x@a s2@x s3@y@b s4@y",
        "s1@x@eu/ s2@x@eu/ s3@y@eu/ s4@z@us/", "s1@x@eu+a s2@x@eu/a s3@y@eu/a",
    ])
    func `no configured zones put both copies on one of two machines`(nodes: String) {
        #expect(Cluster(nodes).withBothCopies(.machine) == [])
    }

    @Test(arguments: ["s1@x@a s2@y@a s3@z@b", "s1@x@a s2@x@a s3@x@b"])
    func `copies still leave their zone`(nodes: String) {
        #expect(Cluster(nodes).withBothCopies(.zone) == [])
    }

    @Test(arguments: 0..<120 as Range<UInt64>)
    func `any layout settles, and none of three groups has half of the votes`(seed: UInt64) {
        var random = SplitMix64(seed: seed)
        let nodes = (1...Int.random(in: 3...9, using: &random)).map { index in
            let kind =
                index == 1 ? "s" : ["b", "s", "s", "v", "auto-"].randomElement(using: &random)!
            let machine = max(0, Int.random(in: -2...5, using: &random))
            let zone = ["", "z\(machine % 3)", "r\(machine % 3)/z\(machine)"][Int(seed % 3)]
            return "\(kind)\(index)@m\(machine)@\(zone)"
        }
        var cluster = Cluster(nodes.joined(separator: " "))
        for status in [MemberStatus.failed, .alive] {
            cluster.announce(nodes[1], status)
            let present = cluster.evidence.present
            let durable = present.map(\.metadata).filter { $0.disk == 1 }
            for domain in FailureDomain.allCases where Set(durable.map(domain.name)).count >= 3 {
                #expect(2 * cluster.mostVotes(domain) < cluster.voters.count, "\(nodes)")
            }
            let machines = Dictionary(grouping: present, by: \.metadata.machine)
            let predicted = machines.filter {
                Rendezvous(cluster.view).mayPlaceBothCopies(on: Set($1.map(\.id)))
            }
            #expect(Set(predicted.keys) == cluster.withBothCopies(.machine), "\(nodes)")
        }
    }

    @Test func `no second node of a machine takes the vote of a missing one`() {
        var cluster = Cluster("s1@A s2@B s3@C s4@A")
        cluster.announce("s3@C", .failed)
        #expect(cluster.voterNames == "s1 s2 s3")
        cluster.announce("s5@D")
        #expect(cluster.voterNames == "s1 s2 s5")
    }
}
