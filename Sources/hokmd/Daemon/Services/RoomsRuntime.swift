internal import Core
import Gateway
import Gossip
import Link
import Logging
import NIOCore
import NIOPosix
import PlayerProtocol
import Rooms
import Sockets

/// The rooms of a node, with their event loop, the threads of the bots, and the links to other
/// nodes.
struct RoomsRuntime {
    let service: RoomsService
    private let loop: SocketLoop
    private let botThreads: NIOThreadPool
    private let gossip: GossipService
    private let log: Logger
    private let live: LiveLoops

    static func start(
        _ settings: Settings, tokens: SeatTokens, keyring: Keyring, gossip: GossipService,
        node: LocalNode, log: Logger
    ) async throws -> RoomsRuntime {
        let listen = settings.listening(settings.link)
        guard let address = try? listen.seed.ownAddress() else {
            throw ListenError.unknownHost(listen.host)
        }
        let loop = SocketLoop()
        let botThreads = NIOThreadPool(numberOfThreads: max(1, Machine().threads / 2))
        botThreads.start()
        do {
            let service = try await RoomsService(
                settings: settings.rooms, tokens: tokens,
                node: RoomsService.Node(
                    identity: settings.linkIdentity(.node, of: gossip), keyring: keyring,
                    timing: LinkTiming(region: gossip.snapshot.own.region), listen: address),
                gossip: gossip, reports: node.reports, observer: node.observer, loop: loop,
                botWorkers: BotWorkers(pool: botThreads),
                logger: log)
            log.info("listening", metadata: ["link": "\(service.linkAddress)"])
            let port = settings.advertiseLinkPort?.number ?? service.linkAddress.port
            gossip.update { $0.linkPort = port }
            node.loops.add(loop)
            return RoomsRuntime(
                service: service, loop: loop, botThreads: botThreads, gossip: gossip, log: log,
                live: node.loops)
        } catch {
            try? await botThreads.shutdownGracefully()
            try? await loop.shutdownGracefully()
            if let error = error as? IOError {
                throw Failure.listening(listen, flag: "--link", error)
            }
            throw error
        }
    }

    /// Stops running rooms. If another server can take over the rooms, waits until all have moved,
    /// but not longer than `drainTime`.
    func stop(drainTime: Duration) async {
        if gossip.snapshot.hasOtherServer {
            let isEmpty = await service.drained(within: drainTime)
            log.log(
                level: isEmpty ? .info : .warning, "drained",
                metadata: ["rooms-left": isEmpty ? "0" : "some"])
        }
        await service.stop()
        live.remove(loop)
        // The event loop is not shut down, because the admin port may still ask it for its totals.
        try? await botThreads.shutdownGracefully()
    }
}
