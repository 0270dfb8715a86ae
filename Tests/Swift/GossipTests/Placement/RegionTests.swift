import Core
import Testing

@testable import ClusterModel
@testable import Gossip

/// Tests of placement in views whose servers have regions.
@Suite struct RegionTests {
    /// A server's id is its position in `labels`.
    private func view(_ labels: [String], without gone: Set<Int> = [], isRegional: Bool = true)
        -> View
    {
        let servers = labels.enumerated().filter { !gone.contains($0.offset) }.map {
            View.Server(
                id: NodeID(rawValue: UInt64($0)), instance: 1, zone: $1, isRegional: isRegional)
        }
        return View(
            number: 1, lineage: 1 << 32, servers: servers,
            voters: Voters([VoterID(node: NodeID(rawValue: 1), disk: 4)]))
    }

    /// The holders of 200 rooms of a region, the owner first.
    private func holders(of region: String, in view: View, replicas: Int = 2) -> [[UInt64]] {
        let rendezvous = Rendezvous(view, replicas: replicas)
        return Rendezvous.codes(of: region).prefix(200).map {
            let place = rendezvous.place(PlacementKey(code: $0))
            #expect(place?.owner == rendezvous.owner(of: PlacementKey(code: $0)))
            return [place?.owner, place?.successor, place?.third].compactMap { $0?.rawValue }
        }
    }

    @Test func `rooms and copies stay in their region, in two zones`() {
        let labels = ["eu/a", "eu/a", "eu/b", "us/a", "us/b", "ap/"]
        let all = holders(of: "eu", in: view(labels))
        #expect(Set(all) == [[0, 2], [1, 2], [2, 0], [2, 1]])
        #expect(holders(of: "eu", in: view(labels, without: [3, 5])) == all)
        #expect(Set(holders(of: "eu", in: view(labels, without: [2]))) == [[0, 1], [1, 0]])
    }

    @Test func `other regions hold what a region has too few servers for`() {
        let labels = ["eu/", "us/", "us/"]
        #expect(Set(holders(of: "eu", in: view(labels))) == [[0, 1], [0, 2]])
        #expect(Set(holders(of: "eu", in: view(labels, without: [0]))) == [[1, 2], [2, 1]])
    }

    @Test func `a server can have one copy in another region`() {
        let view = view(["eu+a", "eu+b", "us/a", "us/b"])
        #expect(
            Set(holders(of: "eu", in: view, replicas: 3))
                == [[0, 2, 1], [0, 3, 1], [1, 2, 0], [1, 3, 0]])
        #expect(Set(holders(of: "us", in: view)) == [[2, 3], [3, 2]])
    }

    @Test func `regions with the same prefix keep their rooms when servers join`() throws {
        let twin = try #require(
            (0..<999).map { "r\($0)" }.first {
                RegionMap.prefix(of: $0) == RegionMap.prefix(of: "eu")
            })
        let labels = ["eu/", "\(twin)/", "\(twin)/"]
        let before = holders(of: "eu", in: view(labels, without: [2])).map { $0[0] == 0 }
        #expect(Set(before) == [true, false])
        #expect(holders(of: "eu", in: view(labels)).map { $0[0] == 0 } == before)
    }

    @Test func `labels are plain zones while the rules are off`() {
        #expect(
            holders(of: "eu", in: view(["eu/", "eu/", "us+"], isRegional: false))
                == holders(of: "eu", in: view(["a", "a", "b"], isRegional: false)))
    }

    /// Nodes of different versions must compute the same owners.
    @Test func `the prefixes of regions never change`() {
        #expect(["eu", "us", "ap"].map(RegionMap.prefix) == [11, 5, 21])
    }

    @Test func `every label is read as a location that has the same label`() {
        var random = Randomness(seed: 1)
        for _ in 0..<2_000 {
            let label = String(
                (0..<random.next() % 6).compactMap { _ in "ab/+é".randomElement(using: &random) })
            #expect(NodeLocation(label: label).label == label)
        }
        #expect(["eu+a", "eu/", "a"].map { NodeLocation(label: $0).name } == ["eu/a", "eu", "a"])
    }

    private func bytes(_ view: View) -> [UInt8] {
        var writer = WireWriter(reserving: 64)
        view.encode(into: &writer)
        return writer.bytes
    }

    private func decode(_ bytes: [UInt8]) -> View? {
        var reader = WireReader(bytes.span.bytes)
        return try? View(from: &reader)
    }

    @Test func `only a regional view has format 2, and it has one encoding`() {
        let golden: [UInt8] = [
            2, 1, 0, 0, 0, 0, 1, 0, 0, 0, 1, 4, 101, 117, 43, 97,
            1, 0, 0, 0, 0, 0, 0, 0, 0, 1, 1, 0, 1, 1,
            1, 1, 0, 0, 0, 0, 0, 0, 0, 4, 0, 0, 0, 0, 0, 0, 0, 0,
        ]
        #expect(bytes(view(["eu+a"])) == golden)
        #expect(decode(golden) == view(["eu+a"]))
        #expect(bytes(view(["eu+a"], isRegional: false)).first == 1)
        for index in golden.indices {
            #expect(decode(Array(golden[..<index])) == nil)
            for value: UInt8 in [0, 1, 2, 3, 127] {
                var damaged = golden
                damaged[index] = value
                // The last byte is the casting vote, which a single voter can't have.
                if let view = decode(damaged) {
                    #expect(damaged.starts(with: bytes(view).dropLast()))
                }
            }
        }
    }

    private func view(_ labels: [String], spot: Set<Int>) -> View {
        let plain = view(labels, isRegional: labels[0].contains("/"))
        var servers = plain.servers
        for index in spot { servers[index].isSpot = true }
        return View(number: 1, lineage: plain.lineage, servers: servers, voters: plain.voters)
    }

    @Test(arguments: [["", "", "", ""], ["a", "b", "b", "a"], ["eu/a", "eu/b", "eu/b", "us/a"]])
    func `only rooms with both copies on spot servers get another successor`(labels: [String]) {
        let plain = holders(of: "eu", in: view(labels, spot: []))
        let expected = plain.map { $0.contains(3) ? $0 : [$0[0], 3] }
        #expect(expected != plain)
        #expect(holders(of: "eu", in: view(labels, spot: [0, 1, 2])) == expected)
        #expect(holders(of: "eu", in: view(labels, spot: [0, 1, 2, 3])) == plain)
    }

    @Test func `the copy of a spot server's room is still in another zone`() {
        let all = holders(of: "eu", in: view(["a", "b", "a", "b"], spot: [0, 1]))
        #expect(Set(all.filter { $0[0] < 2 }) == [[0, 3], [1, 2]])
    }

    @Test func `only a view with spot servers has format 3`() {
        let golden: [UInt8] = [
            3, 1, 0, 0, 0, 0, 1, 0, 0, 0, 1, 1, 97,
            1, 0, 0, 0, 0, 0, 0, 0, 0, 1, 1, 0, 1, 2,
            1, 1, 0, 0, 0, 0, 0, 0, 0, 4, 0, 0, 0, 0, 0, 0, 0, 0,
        ]
        #expect(bytes(view(["a"], spot: [0])) == golden)
        #expect(decode(golden) == view(["a"], spot: [0]))
        #expect(decode([2] + golden.dropFirst()) == nil)
    }
}
