import Core
import Testing

@testable import Gossip

@Suite struct BrokenPathsTests {
    /// A name's first letter gives the mode: server, balancer or all.
    private func members(_ links: [String: [String]]) -> [Member] {
        links.map { name, unreached in
            var metadata = Metadata(
                modes: name.first == "s" ? .server : name.first == "b" ? .balancer : .all,
                state: .ready)
            metadata.brokenLinks = unreached.map { BrokenLink(to: NodeID(name: $0), .noAnswer) }
            return Member(
                name: name, address: Address(ipv4: 0x0A00_0001, port: 1),
                incarnation: Incarnation(instance: 1), metadata: metadata)
        }
    }

    private func view(_ servers: [String]) -> View {
        View(
            number: 1, lineage: 1,
            servers: servers.map { .init(id: NodeID(name: $0), instance: 1) },
            voters: Voters([]))
    }

    private func excluded(_ links: [String: [String]], listed: [String]? = nil) -> [String] {
        let servers = listed ?? links.keys.filter { $0.first != "b" }
        let paths = BrokenPaths(among: members(links), in: view(servers))
        return links.keys.filter { paths.excludedServers.contains(NodeID(name: $0)) }.sorted()
    }

    @Test func `the server with the closed port goes, or the one with the most broken links`() {
        #expect(excluded(["s1": ["s2"], "s2": [], "s3": []]) == ["s2"])
        #expect(excluded(["s1": ["s2", "s3"], "s2": [], "s3": []]) == ["s1"])
        #expect(excluded(["b1": ["s3"], "s1": [], "s2": [], "s3": []]) == ["s3"])
    }

    @Test func `a listed server never gives way to servers without copies`() {
        let links = ["s1": ["s2", "s3"], "s2": [], "s3": []]
        #expect(excluded(links, listed: ["s1"]) == ["s2", "s3"])
    }

    @Test func `a balancer that reaches few servers removes none, if another reaches more`() {
        let servers: [String: [String]] = ["s1": [], "s2": [], "s3": []]
        let alone = servers.merging(["b1": ["s1", "s2"]]) { $1 }
        #expect(excluded(alone) == ["s1", "s2"])
        let links = alone.merging(["b2": []]) { $1 }
        #expect(excluded(links) == [])
        let all = view(Array(servers.keys))
        #expect(
            BrokenPaths.awaitedBalancers(among: members(links), in: all) == [NodeID(name: "b2")])
    }

    @Test(arguments: ["a3", "b3"])
    func `a node that has never served removes no other`(new: String) {
        var all = members(["a1": [], "a2": [], new: ["a2"]])
        for index in all.indices where all[index].name == new {
            all[index].metadata.state = .joining
        }
        let paths = BrokenPaths(among: all, in: view(["a1", "a2"]))
        #expect(paths.excludedServers.isEmpty && paths.cutOffBalancers == [NodeID(name: new)])
    }

    @Test func `the only balancer removes a server that it can't reach, although it is new`() {
        var all = members(["b1": ["s2"]]) + members(["s1": [], "s2": []])
        all[0].metadata.state = .joining
        let paths = BrokenPaths(among: all, in: view(["s1", "s2"]))
        #expect(paths.excludedServers == [NodeID(name: "s2")])
    }

    @Test func `a server with a broken link takes over from the last one that drains, and stays`() {
        var all = members(["a1": ["a2"], "a2": ["a1"], "a3": []])
        for index in all.indices where all[index].name == "a3" {
            all[index].metadata.state = .draining
        }
        let excluded = BrokenPaths(among: all, in: view(["a3"])).excludedServers
        let heirs = ["a1", "a2"].filter { !excluded.contains(NodeID(name: $0)) }
        #expect(heirs.count == 1)
        #expect(BrokenPaths(among: all, in: view(heirs + ["a3"])).excludedServers == excluded)
    }

    @Test func `a suspect stays until gossip has decided`() {
        var all = members(["s1": ["s2"], "s2": []])
        for index in all.indices where all[index].name == "s2" { all[index].status = .suspect }
        #expect(BrokenPaths(among: all, in: view(["s1", "s2"])).excludedServers.isEmpty)
    }

    @Test func `one of two nodes in mode all stays`() {
        #expect(excluded(["a1": ["a2"], "a2": ["a1"]]).count == 1)
    }

    @Test func `no server goes if all links are broken in a larger cluster`() {
        let names = (1...4).map { "s\($0)" }
        let links = names.map { name in (name, names.filter { $0 != name }) }
        #expect(excluded(Dictionary(uniqueKeysWithValues: links)) == [])
    }

    @Test func `no server waits for a balancer that is too old for a link`() {
        var all = members(["b1": []]) + members(["b2": []])
        all[1].metadata.capabilities = []
        #expect(BrokenPaths.awaitedBalancers(among: all, in: view(["s1"])) == [NodeID(name: "b1")])
    }

    @Test func `the next view excludes the same servers, whatever links are broken`() {
        var random = Randomness(seed: 1)
        let servers = ["a1", "a2", "s1", "s2", "s3"]
        for _ in 0..<300 {
            let links = Dictionary(
                uniqueKeysWithValues: (servers + ["b1", "b2"]).map { name in
                    (
                        name,
                        servers.filter { $0 != name && Int.random(in: 0..<8, using: &random) == 0 }
                    )
                })
            var views = [servers]
            for _ in 0..<4 {
                let gone = excluded(links, listed: views.last)
                views.append(servers.filter { !gone.contains($0) })
            }
            #expect(views[3] == views[4] && !views[4].isEmpty, "\(links)")
        }
    }

    @Test func `the longest metadata with broken links is read again`() throws {
        let text = String(repeating: "x", count: GossipLimits.zoneBytesMax)
        var metadata = Metadata(capacity: .max, zone: text, version: text)
        let links = (1...20).map { BrokenLink(to: NodeID(rawValue: $0), .stalled) }
        metadata.brokenLinks = BrokenLink.merged([links, links]) { $0.rawValue <= 8 }
        #expect(metadata.brokenLinks == Array(links.dropFirst(8).prefix(BrokenLink.announcedMax)))
        var writer = WireWriter()
        metadata.encode(into: &writer)
        let bytes = writer.bytes
        var reader = WireReader(bytes.span.bytes)
        #expect(try Metadata(from: &reader) == metadata)
    }

    @Test func `a node with a loopback address gets no vote among several machines`() {
        func voters(hosts: [UInt32]) -> Int {
            var evidence = Evidence(own: NodeID(name: "b0"), timing: ViewTiming(), now: .origin)
            for (index, host) in hosts.enumerated() {
                let member = Member(
                    name: "b\(index)", address: Address(ipv4: host, port: 1),
                    incarnation: Incarnation(instance: 1),
                    metadata: Metadata(modes: .balancer, state: .ready, disk: 1))
                evidence.update(member, receivedAt: .origin, now: .origin)
            }
            let selection = VoterSelection(
                evidence: evidence, now: .origin.advanced(by: .seconds(9)))
            let first = Voters([VoterID(node: evidence.own, disk: 1)])
            let view = View(number: 1, lineage: 1, servers: [], voters: first)
            return (selection.next(after: view, of: evidence.present) ?? first).members.count
        }
        #expect(voters(hosts: [0x0A00_0001, 0x0A00_0002, 0x7F00_0001]) == 1)
        #expect(voters(hosts: [0x0A00_0001, 0x7F00_0001, 0x7F00_0001]) == 3)
    }
}
