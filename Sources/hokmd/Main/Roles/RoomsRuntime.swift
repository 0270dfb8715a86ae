internal import Core
internal import Gateway
internal import Gossip
internal import Keys
internal import Link
internal import Logging
internal import Monitoring
internal import NIOCore
internal import NIOPosix
internal import NodeAdmin
internal import PlayerProtocol
internal import Rooms
internal import Sockets

/// The rooms of a node, with the threads of the bots and the links to other nodes.
struct RoomsRuntime {
    let service: RoomsService
    private let botThreads: NIOThreadPool
    private let gossip: GossipService
    private let log: Logger

    /// How long a stopping server waits for the store.
    private static let parkTimeMax = Duration.seconds(3)

    static func start(
        _ settings: Settings, on loop: SocketLoop, tokens: SeatTokens, keyring: Keyring,
        gossip: GossipService, reports: ReportStore, counted: NodeMetrics, journal: RoomJournal,
        log: Logger
    ) async throws -> RoomsRuntime {
        let listen = ServerPorts(settings: settings).link(beside: gossip.boundAddress.port)
        guard let address = try? listen.seed.ownAddress() else {
            throw ListenError.unknownHost(listen.host)
        }
        let botThreads = NIOThreadPool(numberOfThreads: max(1, Machine().threads / 2))
        botThreads.start()
        let observer = RoomsService.Observer(
            commit: { counted.commits.record($0) },
            pause: { counted.record(pause: $0, in: counted.pauses) },
            failover: { counted.record(pause: $0, in: counted.failovers) }, note: journal.add)
        var rooms = settings.rooms
        rooms.reportsResults = settings.site.webhookURL != nil
        do {
            let service = try await RoomsService(
                settings: rooms, tokens: tokens,
                node: RoomsService.Node(
                    identity: settings.linkIdentity(.node, of: gossip), keyring: keyring,
                    timing: LinkTiming(region: gossip.snapshot.own.region), listen: address),
                gossip: gossip, reports: reports, observer: observer, loop: loop,
                botWorkers: BotWorkers(pool: botThreads),
                logger: log)
            log.info("listening", metadata: ["link": "\(service.linkAddress)"])
            let port = settings.advertiseLinkPort?.number ?? service.linkAddress.port
            gossip.update { $0.linkPort = port }
            return RoomsRuntime(service: service, botThreads: botThreads, gossip: gossip, log: log)
        } catch {
            try? await botThreads.shutdownGracefully()
            if let error = error as? IOError {
                throw Failure.listening(listen, flag: "--link", error)
            }
            throw error
        }
    }

    /// Whether only the store can take the rooms.
    var mustParkFirst: Bool {
        get async {
            guard !gossip.snapshot.hasOtherServer else { return false }
            return (try? await service.totals().get())?.storage.isStoring == true
        }
    }

    /// If another server can take over the rooms, waits until all have moved.
    func drain(within time: Duration) async {
        guard gossip.snapshot.hasOtherServer else { return }
        let isEmpty = await service.drained(within: time)
        log.log(
            level: isEmpty ? .info : .warning, "drained",
            metadata: ["rooms-left": isEmpty ? "0" : "some"])
    }

    /// Stops the remaining rooms and leaves them in the store.
    func park(within time: Duration) async {
        // A store takes no room before the end of its import.
        let isImporting = gossip.snapshot.view?.awaitsImport == true
        await service.park(within: isImporting ? .zero : min(time, Self.parkTimeMax))
    }

    func stop() async {
        await service.stop()
        try? await botThreads.shutdownGracefully()
    }
}
