import Platform
import Testing

@Suite struct TrafficTests {
    @Test func `the bytes of a link are counted at both of its ends`() async throws {
        try await withNodes([("a", Node.Settings()), ("b", Node.Settings())]) { nodes in
            let (a, b) = (nodes[0], nodes[1])
            try await a.dial(b)
            _ = await a.next(startingWith: "up")
            let before = TrafficMeter.totals
            let bytes = 500_000
            #expect(try await a.send(String(repeating: "x", count: bytes), type: 17, to: b))
            #expect(await a.next(startingWith: "16") == "16 \(bytes) bytes")
            // A loop counts bytes after it has written them, and the other one may be faster.
            for node in nodes { try await node.on { _ in } }
            // The message and its answer are both counted, since both ends are in this process.
            let after = TrafficMeter.totals
            #expect(after.sent - before.sent >= 2 * bytes)
            #expect(after.received - before.received >= 2 * bytes)
        }
    }
}
