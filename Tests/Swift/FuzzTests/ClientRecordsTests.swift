import FuzzTargets
import Link
import NIOCore
import Testing

/// What a client may send at the level of TLS, before and after the upgrade to WebSocket.
@Suite(.serialized) struct ClientRecordsTests {
    enum Stage: CaseIterable {
        case http, webSocket
    }

    private static let kinds: [OpenSSLPeer.Kind] = [.aes128, .tls12]
    private static let tls13: [OpenSSLPeer.Kind] = [.aes128]

    /// Returns whether the server has closed the connection after `count` records of `bytes` bytes.
    private func isClosed(
        _ kind: OpenSSLPeer.Kind, _ stage: Stage, count: Int, bytes: Int, padding: Int? = nil,
        before: @escaping @Sendable (OpenSSLPeer) -> Void = { _ in }
    ) throws -> Bool {
        try OpenSSLPeer.connect(kind) { peer in
            peer.deliver()
            if stage != .http { peer.upgrade() }
            if let padding { peer.pad(to: padding) }
            for _ in 0..<count where !peer.socket.isClosed {
                before(peer)
                peer.send(ByteBuffer(repeating: 7, count: bytes))
                if peer.wire.readableBytes >= 4_096 { peer.deliver() }
            }
            peer.deliver()
            return peer.socket.isClosed
        }
    }

    @Test(arguments: kinds, Stage.allCases)
    func `a request may come byte by byte, but a flood of tiny records is ended`(
        kind: OpenSSLPeer.Kind, stage: Stage
    ) throws {
        #expect(try !isClosed(kind, stage, count: 600, bytes: 1))
        #expect(try isClosed(kind, stage, count: 20_000, bytes: 1))
    }

    @Test(arguments: kinds)
    func `records of ordinary size are not limited`(kind: OpenSSLPeer.Kind) throws {
        #expect(try !isClosed(kind, .webSocket, count: 4_000, bytes: 20))
    }

    @Test(arguments: tls13, Stage.allCases)
    func `data between key updates does not hide a flood of them`(
        kind: OpenSSLPeer.Kind, stage: Stage
    ) throws {
        let update: @Sendable (OpenSSLPeer) -> Void = { $0.updateKey(asksForUpdate: true) }
        #expect(try !isClosed(kind, stage, count: 40, bytes: 20, before: update))
        #expect(try isClosed(kind, stage, count: 500, bytes: 20, before: update))
    }

    @Test(arguments: tls13, Stage.allCases)
    func `padding is allowed, but no flood of it`(kind: OpenSSLPeer.Kind, stage: Stage) throws {
        #expect(try !isClosed(kind, stage, count: 40, bytes: 50, padding: 512))
        #expect(try isClosed(kind, stage, count: 40, bytes: 50, padding: 16_384))
    }

    @Test(arguments: [false, true])
    func `a renegotiation ends the connection, so its alerts cannot pile up`(isUpgraded: Bool)
        throws
    {
        let isClosed = try OpenSSLPeer.connect(.tls12) { peer in
            if isUpgraded { peer.upgrade() }
            peer.renegotiate()
            peer.deliver()
            return peer.socket.isClosed
        }
        #expect(isClosed)
    }
}
