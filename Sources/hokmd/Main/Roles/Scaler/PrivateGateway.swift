import Core
import Gateway
import Gossip
import Link
import Logging
import NIOCore
import Sockets
import Synchronization

/// A gateway on a free port of loopback that opens all rooms on one server. The cluster's balancers
/// can't be used for that: they give a server no room before it has passed its check.
final class PrivateGateway: Sendable {
    private let group = SocketLoopGroup(count: 1)
    private let listener = Mutex<PlayerListener?>(nil)
    private let links = Mutex<NIOLoopBound<GatewayLinks>?>(nil)

    /// Returns the address for players. `stop` must follow, also after an error.
    func start(for server: NodeID, settings: Settings, gossip: GossipService) async throws
        -> SocketAddress
    {
        let keyring = try await gossip.keyring()
        guard let tokens = keyring.seatTokens else {
            throw Failure(.failed, "there is no locked memory for keys")
        }
        let started = try await PlayerListener.start(
            host: "127.0.0.1", port: 0, group: group, routes: Routes()
        ) { loop in
            var identity = settings.linkIdentity(.gateway, of: gossip)
            identity.loop = TemporaryLoops.next()
            // With a store of its own, it takes no part in the node's reports and queries.
            let links = try GatewayLinks(
                eventLoop: loop.eventLoop, identity: identity, keyring: keyring, gossip: gossip,
                reports: ReportStore(), local: nil,
                logger: Logger(label: "check") { _ in SwiftLogNoOpLogHandler() })
            let sessions = PlayerSessions(
                loop: loop, servers: links, tokens: tokens, hold: loop.limits.holdTimeMax)
            sessions.pinNewRooms(to: server)
            if let view = gossip.snapshot.view { sessions.install(view) }
            links.start(sessions)
            let bound = NIOLoopBound(links, eventLoop: loop.eventLoop)
            self.links.withLock { $0 = bound }
            return sessions
        }
        listener.withLock { $0 = started }
        return started.address
    }

    func stop() async {
        await listener.withLock { $0.take() }?.closeAll(.closing(within: .zero))
        if let links = links.withLock({ $0.take() }) {
            try? await links.eventLoop.flatSubmit { links.value.stop() }.get()
        }
        try? await group.shutdownGracefully()
    }
}
