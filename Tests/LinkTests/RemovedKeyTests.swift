import Gossip
import Logging
import NIOCore
import NIOEmbedded
import Testing

@testable import Link

/// Tests of a handshake that began before its key was removed.
@Suite struct RemovedKeyTests {
    @Test(arguments: [true, false])
    func `it opens no link, however long its last message was held back`(isRemoved: Bool) throws {
        let loop = EmbeddedEventLoop()
        let (old, new) = (key(1), key(2))
        let hub = try LinkHub(
            eventLoop: loop, identity: LinkIdentity(name: "b", cluster: "c", instance: 1),
            keyring: Keyring(primary: new, accepted: [old]),
            logger: Logger(label: "test") { _ in SwiftLogNoOpLogHandler() })
        let connection = LinkConnection(id: LinkID(1), role: .accepted, hub: hub)
        let channel = EmbeddedChannel(handler: connection, loop: loop)
        try channel.connect(to: SocketAddress(ipAddress: "127.0.0.1", port: 1)).wait()
        if isRemoved { try hub.update(keyring: Keyring(primary: new)) }
        channel.pipeline.fireUserInboundEventTriggered(
            TLSHandshakeDone(version: .tls13, isResumed: false, keyID: old.id))
        loop.run()
        #expect(channel.isActive == !isRemoved)
    }
}
