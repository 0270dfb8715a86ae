import Core
import Glibc
import NIOCore
import NIOPosix
import TestSupport
import Testing

@testable import Gossip
@testable import Keys
@testable import Platform

/// Tests of key changes and of packets from outside the cluster, over real sockets.
@Suite(.serialized) struct SealingShellTests {
    private let other = Key(bytes: [UInt8](repeating: 8, count: 32))!

    @Test func `keys are changed on all nodes while they run`() async throws {
        let folder = try TemporaryFolder()
        try await TestCluster.run { cluster in
            var nodes = [try await cluster.start("n0")]
            for name in ["n1", "n2"] {
                nodes.append(
                    try await cluster.start(name, join: [nodes[0].seed]) {
                        if name == "n2" { $0.keyFile = folder.path + "/keys" }
                    })
            }
            for node in nodes {
                try await node.wait(for: "the others") { $0.present.count == 3 }
            }
            #expect(try await nodes[0].change(.add(other)).isComplete)
            #expect(try await nodes[1].change(.use(other.id)).isComplete)
            let list = try await nodes[2].change(.list)
            #expect(list.answers.count == 3)
            #expect(
                list.answers.values.allSatisfy { $0.keyIDs == [other.id, TestCluster.key.id] })
            await #expect(throws: KeyRefusal.refused(.unknownKey)) {
                try await nodes[0].change(.use(1))
            }
            // A node that has only the new key can join.
            let late = try await cluster.start("n3", join: [nodes[0].seed], key: other)
            try await late.wait(for: "the others") { $0.present.count == 4 }
            // The key file has the keys that the cluster uses, and only its owner can read it.
            try await nodes[2].poll(for: "the key file") { [other] _ in
                let bytes = try? File.read(folder.path + "/keys", bytesMax: 4_096)
                let text = bytes.map { String(decoding: $0, as: UTF8.self) }
                let ring = text.flatMap { try? Keyring(file: $0) }
                return ring?.primary == other && ring?.generation == 1
            }
            var status = stat()
            #expect(stat(folder.path + "/keys", &status) == 0 && status.st_mode & 0o777 == 0o600)
        }
    }

    /// Regression: on SIGHUP a node returned to keys that the others no longer had, and was
    /// isolated.
    @Test func `an outdated read-only key file changes nothing when it is read again`()
        async throws
    {
        try await TestCluster.run { cluster in
            let first = try await cluster.start("n0")
            let second = try await cluster.start("n1", join: [first.seed]) {
                $0.keyFile = "/nonexistent/keys"
            }
            try await first.wait(for: "the other") { $0.present.count == 2 }
            #expect(try await first.change(.add(other)).isComplete)
            // Until then, the file has the key that all nodes seal with.
            #expect(!second.snapshot.isKeyFileStale)
            let used = try await first.change(.use(other.id))
            #expect(used.isComplete && used.keyFileStale == [NodeID(name: "n1")])
            try await second.wait(for: "its alarm") { $0.isKeyFileStale }
            second.setKeyring(Keyring(primary: TestCluster.key))
            let after = try await second.change(.list)
            #expect(
                after.answers.values.allSatisfy { $0.keyIDs == [other.id, TestCluster.key.id] })
            // If an operator has written another key into the file since, that key is used.
            second.setKeyring(Keyring(primary: other))
            let last = try await second.change(.list)
            #expect(last.answers[NodeID(name: "n1")]?.keyIDs == [other.id])
            #expect(last.keyFileStale == [] && !second.snapshot.isKeyFileStale)
        }
    }

    @Test func `a node of another key or another cluster is not let in`() async throws {
        try await TestCluster.run { cluster in
            let first = try await cluster.start("n0")
            let wrong = try await cluster.start("x1", join: [first.seed], key: other)
            let foreign = try await cluster.start("x2", join: [first.seed]) {
                $0.cluster = "another"
            }
            try await first.poll(for: "packets of both") { $0.counters[.packetsForeign] >= 4 }
            for node in [first, wrong, foreign] { #expect(node.snapshot.members.count == 1) }
            let right = try await cluster.start("n1", join: [first.seed])
            try await right.wait(for: "the right one") { $0.sees("n0", as: .alive) }
        }
    }

    @Test(.tier(.check))
    func `a flood of garbage costs counters and one line`() async throws {
        try await TestCluster.run { cluster in
            let nodes = try await cluster.start(count: 2)
            let target = try #require(nodes[0].boundAddress.socketAddress)
            let descriptor = socket(AF_INET, CInt(SOCK_DGRAM.rawValue), 0)
            defer { close(descriptor) }
            var random = Randomness(seed: 1)
            for index in 0..<20_000 {
                var bytes = (0..<Int.random(in: 0...200, using: &random)).map { _ in
                    UInt8.random(in: 0...255, using: &random)
                }
                // Half of the packets begin like ours.
                if index % 2 == 0, bytes.count > 3 {
                    bytes.replaceSubrange(0..<3, with: [0x48, 0x6B, PacketHeader.version])
                }
                if index % 1_000 == 0 { bytes = [UInt8](repeating: 0x48, count: 9_000) }
                _ = nodes[0].boundAddress.withSocketAddress(asIPv6: false) {
                    sendto(descriptor, bytes, bytes.count, 0, $0, $1)
                }
            }
            // Then by TCP: random bytes, a length above the limit, and an incomplete message.
            for bytes in [
                [UInt8](repeating: 0xEE, count: 4_000), [0x7F, 0xFF, 0xFF, 0xFF], [0, 0, 0, 90, 1],
            ] {
                let channel = try await ClientBootstrap(group: nodes[1].eventLoop)
                    .connect(to: target).get()
                try? await channel.writeAndFlush(ByteBuffer(bytes: bytes)).get()
                if bytes.count < 5 || bytes[0] == 0xEE { try await channel.closeFuture.get() }
                channel.close(promise: nil)
            }
            try await nodes[0].poll(for: "the counters") {
                $0.counters[.packetsMalformed] > 100 && $0.counters[.packetsForeign] > 100
            }
            nodes[1].announce([1])
            try await nodes[0].poll(for: "its probes to go on") {
                $0.counters[.packetsReceived] > 9
            }
            #expect(nodes[0].snapshot.sees("n0", "n1", as: .alive))
            #expect(nodes[1].snapshot.sees("n0", "n1", as: .alive))
            #expect(cluster.log.all.count { $0.contains("gossip refused") } == 1)
        }
    }
}
