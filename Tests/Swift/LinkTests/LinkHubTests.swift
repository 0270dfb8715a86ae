import Core
import Gossip
import NIOCore
import NIOPosix
import Testing

@testable import Link

/// Tests of hubs on real sockets.
@Suite struct LinkHubTests {
    private typealias Settings = Node.Settings

    private func settings(_ change: (inout Settings) -> Void = { _ in }) -> Settings {
        var settings = Settings()
        change(&settings)
        return settings
    }

    @Test func `a frame goes there, and its answer comes back on the same link`() async throws {
        try await withNodes([("a", settings()), ("b", settings())]) { nodes in
            let (a, b) = (nodes[0], nodes[1])
            try await a.dial(b)
            #expect(await a.next(startingWith: "up") == "up b dialled view 7")
            #expect(await b.next(startingWith: "up") == "up a accepted view 7")
            #expect(try await a.send("question", type: 17, to: b))
            #expect(await b.next() == "17 question")
            #expect(await a.next() == "16 question")
            // A hub sends only on links that it dialled itself, and b dialled none to a.
            #expect(try await !b.send("hello", to: a))
            #expect(try await b.on { $0.counters[.framesUnsent] } == 1)
        }
    }

    @Test func `two nodes that dial each other have a link each`() async throws {
        try await withNodes([("a", settings()), ("b", settings())]) { nodes in
            let (a, b) = (nodes[0], nodes[1])
            try await a.dial(b)
            try await b.dial(a)
            var ups: Set<String> = []
            for _ in 0..<2 {
                ups.insert(await a.next(startingWith: "up") ?? "")
                ups.insert(await b.next(startingWith: "up") ?? "")
            }
            #expect(ups.count == 4)
            #expect(try await a.send("there", to: b))
            #expect(try await b.send("back", to: a))
            #expect(await b.next(startingWith: "16") == "16 there")
            #expect(await a.next(startingWith: "16") == "16 back")
        }
    }

    @Test func `what is sent in one tick goes out in one write`() async throws {
        try await withNodes([("a", settings()), ("b", settings())]) { nodes in
            let (a, b) = (nodes[0], nodes[1])
            try await a.dial(b)
            _ = await a.next(startingWith: "up")
            let id = b.id
            let (flushes, frames) = try await a.on { hub in
                let before = hub.counters
                for number in 0..<1_000 {
                    hub.send(.firstFree, "\(number)".utf8Span.span.bytes, to: id)
                }
                // This task runs right after the end of this tick.
                let bound = NIOLoopBound(hub, eventLoop: hub.eventLoop)
                return hub.eventLoop.submit {
                    let after = bound.value.counters
                    return ((after - before)[.linkWrites], (after - before)[.framesSent])
                }
            }.get()
            #expect(flushes == 1)
            #expect(frames == 1_000)
            _ = await b.next(startingWith: "up")
            for number in 0..<1_000 { #expect(await b.next() == "16 \(number)") }
        }
    }

    @Test func `frames of a megabyte go both ways`() async throws {
        try await withNodes([("a", settings()), ("b", settings())]) { nodes in
            let (a, b) = (nodes[0], nodes[1])
            try await a.dial(b)
            _ = await a.next(startingWith: "up")
            let text = String(repeating: "x", count: 1 << 20)
            for _ in 0..<8 { #expect(try await a.send(text, type: 17, to: b)) }
            for _ in 0..<8 { #expect(await a.next() == "16 1048576 bytes") }
        }
    }

    @Test func `a restarted node is linked again as a new instance`() async throws {
        try await withNodes([("a", settings())]) { nodes in
            let a = nodes[0]
            let b = try await Node.start("b")
            try await a.dial(b)
            _ = await a.next(startingWith: "up")
            try await b.stop()
            #expect(
                await a.next(startingWith: "down")
                    == "down b dialled: closed by the peer: it no longer needs the link")
            #expect(try await !a.on { $0.isUp(b.id) })
            let again = try await Node.start(
                "b",
                settings {
                    $0.instance = 2
                    $0.port = b.address.port
                })
            #expect(await a.next(startingWith: "up") == "up b dialled view 7")
            #expect(try await a.on { $0.links.map(\.peer.instance) } == [2])
            try await again.stop()
        }
    }

    @Test func `a removed peer gets a close frame and is not dialled again`() async throws {
        try await withNodes([("a", settings()), ("b", settings())]) { nodes in
            let (a, b) = (nodes[0], nodes[1])
            try await a.dial(b)
            _ = await a.next(startingWith: "up")
            _ = await b.next(startingWith: "up")
            let id = b.id
            try await a.on { $0.removePeer(id) }
            #expect(await a.next(startingWith: "down") == "down b dialled: closed")
            #expect(
                await b.next(startingWith: "down")
                    == "down a accepted: closed by the peer: it no longer needs the link")
            #expect(try await a.on { $0.counters[.linksDialled] } == 1)
        }
    }

    @Test func `incompatible versions are reported on both sides`() async throws {
        let old = settings { $0.protocols = ProtocolRange(1...2) }
        let new = settings { $0.protocols = ProtocolRange(3...4) }
        try await withNodes([("a", old), ("b", new)]) { nodes in
            let (a, b) = (nodes[0], nodes[1])
            try await a.dial(b)
            #expect(
                await a.next()
                    == "log link failed: no protocol version in common with b: we speak 1-2, they 3-4"
            )
            #expect(
                await b.next()
                    == "log link refused: no protocol version in common with a: we speak 3-4, they 1-2"
            )
        }
    }

    @Test func `another cluster under the same key, and another node, are refused`() async throws {
        let other = settings { $0.cluster = "d" }
        try await withNodes([("a", settings()), ("b", other), ("x", settings())]) { nodes in
            let (a, b, x) = (nodes[0], nodes[1], nodes[2])
            try await a.dial(b)
            let lines = Set([await a.next(), await b.next()])
            #expect(lines.contains("log link refused: the peer belongs to another cluster: c"))
            let (id, address) = (b.id, x.address)
            try await a.on { hub in
                hub.removePeer(id)
                hub.setPeer(id, address)
            }
            let line = await a.next(startingWith: "log link failed: another")
            #expect(line == "log link failed: another node answers: x")
        }
    }

    @Test func `a newer instance replaces the links of an older one, which is then refused`()
        async throws
    {
        let later = settings { $0.instance = 2 }
        try await withNodes([("b", settings()), ("a", settings()), ("a", later)]) { nodes in
            let (b, first, second) = (nodes[0], nodes[1], nodes[2])
            try await first.dial(b)
            _ = await b.next(startingWith: "up")
            try await second.dial(b)
            #expect(
                await b.next(startingWith: "down")
                    == "down a accepted: replaced by a newer link")
            #expect(await b.next(startingWith: "up") == "up a accepted view 7")
            let line = await first.next(startingWith: "log link failed")
            #expect(
                line
                    == "log link failed: closed by the peer: it is linked to a newer instance of this node"
            )
        }
    }

    @Test func `a node that adopts a newer instance reconnects with it`() async throws {
        try await withNodes([("a", settings()), ("b", settings())]) { nodes in
            let (a, b) = (nodes[0], nodes[1])
            try await a.dial(b)
            try await b.dial(a)
            for node in [a, b] {
                for _ in 0..<2 { _ = await node.next(startingWith: "up") }
            }
            try await a.on { $0.adoptNewerInstance(5) }
            for _ in 0..<2 { _ = await b.next(startingWith: "up") }
            let known = try await b.on { hub in hub.links.map(\.peer.instance) }
            #expect(known.count { $0 == 5 } == 2)
            // An earlier instance changes nothing.
            try await a.on { $0.adoptNewerInstance(4) }
            #expect(try await a.on { $0.hello.instance } == 5)
        }
    }
}
