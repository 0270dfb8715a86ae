import Core
import Testing

@testable import Gossip

@Suite struct MetadataTests {
    let metadata = Metadata(
        modes: .all, state: .warming, capacity: 1_000, linkPort: 7947, playerPort: 80,
        zone: "eu-1", version: "1.2.3", adminPort: 7801, lineage: 1 << 40)

    @Test(arguments: [UInt8(0), 32])
    func `metadata comes back as it was written`(rampSteps: UInt8) throws {
        var metadata = metadata
        metadata.rampSteps = rampSteps
        var writer = WireWriter()
        metadata.encode(into: &writer)
        var reader = WireReader(writer.bytes.span.bytes)
        #expect(try Metadata(from: &reader) == metadata)
        try reader.finish()
    }

    @Test func `the longest metadata fits its limit`() throws {
        func text(_ count: Int) -> String { String(repeating: "x", count: count) }
        var longest = Metadata(
            capacity: .max, zone: text(GossipLimits.zoneBytesMax),
            version: text(GossipLimits.versionBytesMax))
        longest.machine = text(GossipLimits.machineBytesMax)
        longest.scalerRank = .hasServers
        longest.rampSteps = .max
        longest.capabilities = Capabilities(rawValue: .max)
        var writer = WireWriter()
        longest.encode(into: &writer)
        #expect(writer.bytes.count + 9 * BrokenLink.announcedMax <= GossipLimits.metadataBytesMax)
        var reader = WireReader(writer.bytes.span.bytes)
        #expect(try Metadata(from: &reader) == longest)
    }

    @Test func `a record that an older node has shortened becomes and stays whole`() {
        var network = Network(seed: 1)
        for index in 0..<2 { network.start(index, machine: "m\(index)") }
        network.run(for: .seconds(10))
        let node = network.nodes[0]
        node.machine.arrange { $2.table.annotate(1) { $0.member.metadata.machine = "" } }
        var short = node.machine.table.entries[1].member
        network.run(for: .seconds(2))
        #expect(node.machine.table.entries[1].member == network.nodes[1].machine.own)
        short.incarnation.counter += 1
        node.machine.apply(short, from: short.id)
        #expect(node.machine.table.entries[1].member.metadata.machine == "m1")
        short.incarnation = Incarnation(instance: 2)
        node.machine.apply(short, from: short.id)
        #expect(node.machine.table.entries[1].member.metadata.machine == "")
    }

    @Test func `a shortened record gets a server's steps only from the same incarnation`() {
        var network = Network(seed: 1)
        network.start(0, machine: "m0")
        var short = network.nodes[0].machine.own
        var whole = short
        whole.metadata.rampSteps = 32
        #expect(short.completed(by: whole) == whole)
        short.incarnation.counter += 1
        #expect(short.completed(by: whole) == nil)
    }

    @Test func `a shortened record gets a scaler's rank only from the same incarnation`() throws {
        var network = Network(seed: 1)
        network.start(0, machine: "m0")
        var whole = network.nodes[0].machine.own
        var short = whole
        (whole.metadata.scalerRank, short.metadata.machine) = (.reserve, "")
        #expect(short.completed(by: whole) == whole)
        short.incarnation.counter += 1
        let newer = try #require(short.completed(by: whole))
        #expect(newer.metadata.scalerRank == nil && newer.completed(by: whole) == nil)
        (whole.incarnation, whole.metadata.scalerRank) = (short.incarnation, .able)
        #expect(newer.completed(by: whole) == whole)
    }

    @Test func `fields that a newer node adds are skipped`() throws {
        var writer = WireWriter()
        metadata.encode(into: &writer)
        var newer = WireWriter()
        // They follow the number of broken links, an unused flag, the capabilities, the machine,
        // `wantsDowngrade`, the scaler's rank, `rampSteps` and the disk's pace.
        newer.bytes(
            writer.bytes.dropFirst() + [
                0, 0, UInt8(metadata.capabilities.rawValue), 0, 0, 0, 0, 0, 2, 3,
            ])
        var reader = WireReader(newer.bytes.span.bytes)
        #expect(try Metadata(from: &reader) == metadata)
    }

    @Test(arguments: [Capabilities.ours, [], Capabilities(rawValue: .max)], ["0.2.1", "0.20.0"])
    func `announced capabilities count, whatever the version`(
        capabilities: Capabilities, version: String
    ) throws {
        var (announcing, writer) = (Metadata(version: version), WireWriter())
        #expect(announcing.canLink == (version == "0.20.0"))
        announcing.capabilities = capabilities
        announcing.encode(into: &writer)
        var reader = WireReader(writer.bytes.span.bytes)
        #expect(try Metadata(from: &reader).capabilities == capabilities)
    }

    @Test func `the flag for results uses a byte that older nodes pass on`() throws {
        var delivering = metadata
        delivering.deliversResults = true
        var (plain, flagged) = (WireWriter(), WireWriter())
        metadata.encode(into: &plain)
        delivering.encode(into: &flagged)
        let bytes = flagged.bytes
        #expect(bytes.count == plain.bytes.count && bytes[1] == 0x80 | plain.bytes[1])
        var reader = WireReader(bytes.span.bytes)
        #expect(try Metadata(from: &reader) == delivering)
    }

    @Test func `ids are hashes of names and incarnations sort by instance first`() {
        #expect(NodeID(name: "s1") == NodeID(name: "s1"))
        #expect(NodeID(name: "s1") != NodeID(name: "s2"))
        #expect(NodeID(rawValue: 10).description == "000000000000000a")
        #expect(
            Incarnation(instance: 1, counter: 9) < Incarnation(instance: 2, counter: 0))
    }
}
