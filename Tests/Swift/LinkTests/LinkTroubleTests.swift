import Core
import Keys
import NIOCore
import NIOPosix
import Testing

@testable import Link

/// Tests of hubs on real sockets under faults.
@Suite struct LinkTroubleTests {
    @Test func `a peer that does not run is silent, and linked again when it does`() async throws {
        var quick = Node.Settings()
        quick.timing.silenceMax = LinkTiming().silenceMax
        try await withNodes([("a", quick), ("b", quick)]) { nodes in
            let (a, b) = (nodes[0], nodes[1])
            try await a.dial(b)
            _ = await a.next(startingWith: "up")
            let blockade = Blockade(b.hub.eventLoop)
            #expect(await a.next(startingWith: "down") == "down b dialled: silent")
            // The peer is still blocked, so there is no second link yet that could be silent too.
            #expect(try await a.on { $0.counters[.linksSilent] } == 1)
            blockade.lift()
            #expect(await a.next(startingWith: "up") == "up b dialled view 7")
        }
    }

    @Test func `a queue that is full breaks the link, and both ends know`() async throws {
        var narrow = Node.Settings()
        narrow.limits.queueBytesCeiling = 1 << 20
        try await withNodes([("a", narrow), ("b", narrow)]) { nodes in
            let (a, b) = (nodes[0], nodes[1])
            try await a.dial(b)
            _ = await a.next(startingWith: "up")
            _ = await b.next(startingWith: "up")
            let blockade = Blockade(b.hub.eventLoop)
            let text = String(repeating: "x", count: 100_000)
            // Sends more than the sockets' buffers can take.
            var taken = 0
            while try await a.send(text, to: b) { taken += 1 }
            #expect(taken > 10)
            #expect(await a.next(startingWith: "down") == "down b dialled: the queue is full")
            blockade.lift()
            #expect(await b.next(startingWith: "down") != nil)
            #expect(try await a.on { $0.counters[.linksOverflowed] } == 1)
        }
    }

    @Test func `a frame above the peer's limit ends the link with a reason`() async throws {
        var small = Node.Settings()
        small.limits.frameBytesMax = 10_000
        try await withNodes([("a", Node.Settings()), ("b", small)]) { nodes in
            let (a, b) = (nodes[0], nodes[1])
            try await a.dial(b)
            _ = await a.next(startingWith: "up")
            #expect(try await a.send(String(repeating: "x", count: 10_001), to: b))
            #expect(
                await b.next(startingWith: "down")
                    == "down a accepted: a frame of 10001 bytes is above the limit")
            #expect(await a.next(startingWith: "down") != nil)
        }
    }

    @Test func `keys change while links stand, and a removed key ends its links`() async throws {
        var outsider = Node.Settings()
        outsider.keyring = Keyring(primary: key(2))
        try await withNodes([("a", outsider), ("b", Node.Settings())]) { nodes in
            let (a, b) = (nodes[0], nodes[1])
            try await a.dial(b)
            let refusal = await b.next()
            #expect(refusal?.hasPrefix("log tls connection failed: tls handshake failed") == true)
            try await b.on { try $0.update(keyring: Keyring(primary: key(1), accepted: [key(2)])) }
            #expect(await a.next(startingWith: "up") == "up b dialled view 7")
            _ = await b.next(startingWith: "up")
            try await b.on { try $0.update(keyring: Keyring(primary: key(2), accepted: [key(1)])) }
            #expect(try await a.send("still here", to: b))
            #expect(await b.next() == "16 still here")
            try await b.on { try $0.update(keyring: Keyring(primary: key(1))) }
            #expect(await b.next(startingWith: "down") == "down a accepted: its key is removed")
            #expect(await a.next(startingWith: "down") != nil)
            #expect(try await b.on { $0.counters[.linksRefused] } >= 1)
        }
    }

    @Test func `idle unauthenticated connections are limited and delay no peer`()
        async throws
    {
        var few = Node.Settings()
        few.limits.handshakesMax = 4
        try await withNodes([("a", Node.Settings()), ("b", few)]) { nodes in
            let (a, b) = (nodes[0], nodes[1])
            let target = try SocketAddress(ipAddress: "127.0.0.1", port: Int(b.address.port))
            var outsiders: [any Channel] = []
            for _ in 0..<20 {
                outsiders.append(
                    try await ClientBootstrap(group: MultiThreadedEventLoopGroup.singleton)
                        .connect(to: target).get())
            }
            try await a.dial(b)
            #expect(await a.next(startingWith: "up") == "up b dialled view 7")
            #expect(try await b.on { $0.tls.accepting.counters.evicted } >= 16)
            for outsider in outsiders { try? await outsider.close() }
        }
    }

    @Test func `connections above the limit are closed before the handshake`() async throws {
        var few = Node.Settings()
        few.limits.acceptedMax = 1
        try await withNodes([("a", Node.Settings()), ("b", few), ("d", Node.Settings())]) { nodes in
            let (a, b, d) = (nodes[0], nodes[1], nodes[2])
            try await a.dial(b)
            _ = await a.next(startingWith: "up")
            try await d.dial(b)
            #expect(await d.next() != nil)
            #expect(try await b.on { $0.counters[.linksRefusedAtLimit] } >= 1)
            #expect(try await a.on { $0.links.count } == 1)
        }
    }
}
