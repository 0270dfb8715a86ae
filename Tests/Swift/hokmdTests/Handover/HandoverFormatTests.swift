import Core
import Glibc
import Testing

@testable import Gossip
@testable import hokmd

@Suite struct HandoverFormatTests {
    private let hello = HandoverHello(formats: 2...2, version: "0.5.0", options: ["name": "b1"])
    private let address = Address(ipv4: 0xC000_0201, port: 7946)

    private func messages() throws -> [HandoverMessage] {
        let node = NodeInheritance(
            players: .init(
                listeners: [3, 4], linkInstance: 500, generation: 2, servers: [NodeID(name: "s1")]),
            gossip: GossipInheritance(
                descriptors: [5, 6], instance: 600, promises: Promises(disk: 9).encode(),
                peers: [address]))
        let steps: [HandoverMessage.Kind] = [
            .linked, .admin, .ready, .offer, .accept, .commit, .promote, .running, .failed,
            .request, .done, .unsupported,
        ]
        return [hello.message, node.message] + steps.map { HandoverMessage($0) }
    }

    private func recoded(_ message: HandoverMessage) throws
        -> HandoverMessage
    {
        switch message.kind {
        case .hello: try HandoverHello(message).message
        case .node: try NodeInheritance(message).message
        default: message
        }
    }

    @Test func `messages keep the bytes of format 2`() throws {
        let messages = try messages()
        let golden = try GoldenFiles.previous.entries(of: "handover")
        #expect(messages.count == golden.count)
        for (message, (_, bytes)) in zip(messages, golden) {
            var released = message
            released.payload = Array(bytes.dropFirst(message.header.count))
            #expect(try recoded(released) == message)
            #expect(message.header + message.payload == bytes)
        }
        #expect(try messages.map { try recoded($0) } == messages)
    }

    @Test func `a damaged message is refused, or decodes to a value that can be sent on`() throws {
        let seed = getenv("SEED").flatMap { UInt64(String(cString: $0)) } ?? .random(in: 0 ... .max)
        var random = SplitMix64(seed: seed)
        for whole in try messages().prefix(2) {
            for _ in 0..<2_000 {
                var message = whole
                message.payload[.random(in: whole.payload.indices, using: &random)] = random.next()
                if Bool.random(using: &random) { message.payload.removeLast() }
                guard let once = try? recoded(message) else { continue }
                #expect((try? recoded(once)) == once, "SEED=\(seed)")
            }
        }
    }

    @Test func `a program without a common format is refused by its version`() throws {
        var newer = HandoverHello(
            formats: 2...3, version: "0.6.0", options: ["name": "b1", "added": ""])
        try newer.requireFit(after: hello)
        newer.formats = 3...4
        let failure = #expect(throws: Failure.self) { try newer.requireFit(after: hello) }
        #expect(failure?.reason.hasPrefix("version 0.6.0 does not read handover format 2") == true)
    }

    @Test func `a node with the default addresses takes over from one of release 0_4_0`() throws {
        var old = hello
        old.options = ["gossip": "0.0.0.0:7946", "players": "0.0.0.0:8080"]
        var settings = Settings()
        try HandoverHello(settings).requireFit(after: old)
        settings.players = HostPort(host: "::", port: 8080)
        #expect(throws: Failure.self) { try HandoverHello(settings).requireFit(after: old) }
    }

    @Test func `each balancer is found once among the machine's sockets`() {
        let list = """
            Num       RefCount Protocol Flags    Type St Inode Path
            00: 00000002 00000000 00010000 0001 01 1 @hokmd/70/b1/ab
            00: 00000003 00000000 00000000 0001 03 2 @hokmd/70/b1/ab
            00: 00000003 00000000 00000000 0001 03 3
            00: 00000002 00000000 00010000 0001 01 4 /run/7/b2/ab
            00: 00000002 00000000 00010000 0001 01 5 @hokmd/x/b3/ab
            """
        #expect(UpgradeSocket.listed(in: list).map { "\($0.node) \($0.process)" } == ["b1 70"])
    }
}
