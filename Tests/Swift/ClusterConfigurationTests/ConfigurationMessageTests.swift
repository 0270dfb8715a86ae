import ClusterConfiguration
import ClusterModel
import Core
import Testing

@Suite struct ConfigurationMessageTests {
    private static let digest = ContentDigest(of: [1])
    private static let stamp = ConfigurationStamp(revision: 7, digest: digest)
    private static let all: [ConfigurationMessage] = [
        .request(digest, offset: 300), .piece(digest, offset: 2, total: 5, bytes: [1, 2, 3]),
        .lacking(digest), .offer(stamp), .stored(stamp), .askNewest, .newest(stamp),
    ]

    @Test(arguments: all)
    func `a message is read back, also with further bytes, and never when it is cut off`(
        message: ConfigurationMessage
    ) throws {
        let bytes = message.encode()
        let longer = bytes + [9]
        #expect(try ConfigurationMessage(decoding: longer.span.bytes) == message)
        for count in 0..<bytes.count {
            let cut = Array(bytes[..<count])
            #expect(throws: WireError.self) { try ConfigurationMessage(decoding: cut.span.bytes) }
        }
    }

    @Test func `a view keeps its configuration, also if an older node has passed it on`() throws {
        var store = StoreView()
        let voters = Voters([VoterID(node: NodeID(rawValue: 1), disk: 1)])
        let without = View(number: 5, lineage: 1 << 40, servers: [], voters: voters, store: store)
        store.configuration = Self.stamp
        let view = View(number: 4, lineage: 1 << 40, servers: [], voters: voters, store: store)
        var writer = WireWriter()
        view.encode(into: &writer)
        let bytes = writer.bytes
        var reader = WireReader(bytes.span.bytes)
        let read = try View(from: &reader)
        // The previous release reads the formats up to 6.
        #expect(read == view && bytes[0] == 6)
        #expect(without.keepingConfiguration(of: view).configuration == Self.stamp)
    }
}
