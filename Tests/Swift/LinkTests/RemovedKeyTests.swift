import Keys
import Logging
import NIOCore
import Testing

@testable import Link

/// Tests of a handshake that began before its key was removed.
@Suite struct RemovedKeyTests {
    @Test(arguments: [true, false])
    func `it opens no link, however long its last message was held back`(isRemoved: Bool)
        async throws
    {
        try await withSocketPair { end, _ in
            let isClosed = try await end.onLoop { socket in
                let (old, new) = (key(1), key(2))
                let hub = try LinkHub(
                    eventLoop: socket.loop,
                    identity: LinkIdentity(name: "b", cluster: "c", instance: 1),
                    keyring: Keyring(primary: new, accepted: [old]),
                    logger: Logger(label: "test") { _ in SwiftLogNoOpLogHandler() })
                let connection = LinkConnection(
                    id: LinkID(1), role: .accepted, isPatient: true, hub: hub)
                if isRemoved { try hub.update(keyring: Keyring(primary: new)) }
                connection.secured(socket, keyID: old.id)
                return socket.isClosed
            }
            #expect(isClosed == isRemoved)
        }
    }
}
