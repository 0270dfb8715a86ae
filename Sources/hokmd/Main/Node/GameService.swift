import Calls
import ClusterConfiguration
import Gateway
import Gossip
import Keys
import Link
import Logging
import Monitoring
import NodeAdmin
import PlayerProtocol
import Rooms
import ServiceLifecycle
import Sockets
import StoreMessages
import StorePostgres
import StoreRuntime

/// Runs what a node does for players: its storage, and its rooms, its gateway, or both.
struct GameService: Service {
    let game: RunningGame
    let queries: NodeQueries
    let keyring: Keyring
    let reports: ReportStore
    let instruments: Instruments
    let journal: RoomJournal
    let certificates: Certificates
    let revocations: RevocationFollower
    let configuration: ConfigurationService
    let siteEvents: SiteEvents
    let succession: Succession
    let log: Logger
    let storeStart: StoreStart
    var inheritance: NodeInheritance.Players?

    /// How long the start waits for the node's final instance number. Other members may remember a
    /// higher number than the node's clock gives. The node must adopt a newer one before it has
    /// rooms or links.
    private static let settlingMax = Duration.seconds(2)
    /// The part of the stop time that is left for gossip to leave.
    private static let leavingTime = Duration.seconds(1)
    /// The time to close the store if the rooms and the players have used up the stop time.
    private static let closingMin = Duration.milliseconds(300)
    /// The part of the stop time that an import leaves for the rooms and the store.
    private static let afterImportMin = Duration.seconds(10)

    private var gossip: GossipService { queries.gossip }

    func run() async throws {
        guard let tokens = keyring.seatTokens else {
            throw Failure(.failed, "there is no locked memory for keys")
        }
        let first = await cancelWhenGracefulShutdown {
            await configuration.state(where: \.status.mayServe)
        }
        guard first != nil else { return }
        await gossip.wait(within: Self.settlingMax) { $0.view != nil }
        let settings = configuration.state.settings
        configuration.note { $0.running = settings }
        gossip.update { $0.deliversResults = settings.deliversResults }
        let webhook = try settings.stateDirectory == nil ? nil : settings.makeWebhook(log: log)
        let signing = webhook.map(follow)
        defer { signing?.cancel() }
        // The loop is not shut down, because the admin port may still ask it for its totals.
        let loop = SocketLoop()
        instruments.loops.add(loop)
        defer { instruments.loops.remove(loop) }
        let store = try await makeStore(settings, webhook: webhook, on: loop)
        let importer = store.map(makeImporter)
        // In a handover the old process has the store until this one has taken over.
        if inheritance == nil { await store?.open() }
        let importing = Task { await importer?.run() }
        defer { importing.cancel() }
        let marking = importer.map(markCopies)
        defer { marking?.cancel() }
        let posting = Task { await siteEvents.run() }
        defer { posting.cancel() }
        if let store { revocations.attach(store) }
        let following = Task { await revocations.run() }
        defer { following.cancel() }
        var rooms: RoomsRuntime?
        var players: PlayersRuntime?
        do {
            if settings.mode.hasRooms {
                rooms = try await RoomsRuntime.start(
                    settings, on: loop, tokens: tokens, keyring: keyring, gossip: gossip,
                    reports: reports, counted: instruments.counted, journal: journal, log: log)
            }
            if let rooms {
                await revocations.attach(rooms.service)
                await store?.attach(rooms.service)
            }
            let needs = playersNeeds(settings, rooms, tokens)
            var gateways = GatewayFollower(
                needs, game: game, configuration: configuration, succession: succession)
            players = try await gateways.start()
            var parts = RunningGame.Parts(
                rooms: rooms?.service, players: players, store: store, importer: importer)
            game.phase = .running(parts)
            await cancelWhenGracefulShutdown { [gateways] in
                var gateways = gateways
                for await state in configuration.states() {
                    await gateways.follow(state.settings)
                    guard state.followed != state.status.values else { continue }
                    configuration.note { $0.followed = state.status.values }
                }
            }
            parts = game.parts ?? parts
            game.phase = .stopping(parts)
            // The task is cancelled if the node has failed, for example because it is fenced. No
            // view would take its rooms, and it must not go on serving them.
            await stop(parts.players, rooms, store, isOrderly: !Task.isCancelled)
        } catch {
            await stop(players, rooms, store, isOrderly: false)
            throw error
        }
    }

    /// Keeps the secrets up to date, and lets only the original of a cluster post to the site.
    private func follow(_ webhook: SiteWebhook) -> Task<Void, Never> {
        webhook.sender.hold()
        return Task {
            for await state in configuration.states() {
                // The version's check has accepted these secrets.
                if let secrets = try? state.settings.webhookSecrets() {
                    webhook.sender.use(secrets)
                }
                switch state.status.standing {
                case .original: webhook.sender.release()
                case .copy: webhook.sender.hold(isLong: true)
                case .unknown: webhook.sender.hold()
                }
            }
        }
    }

    private func markCopies(for importer: Importer) -> Task<Void, Never> {
        Task {
            for await state in configuration.states() where state.status.standing != .unknown {
                importer.files.note(isCopy: state.status.standing == .copy)
            }
        }
    }

    /// Nil without a state directory.
    private func makeStore(_ settings: Settings, webhook: SiteWebhook?, on loop: SocketLoop)
        async throws -> StoreService?
    {
        guard let folder = settings.stateDirectory?.text else { return nil }
        var database = try storeStart.settled(with: settings, keyring: keyring, log: log).database
        database?.source = { [configuration] in
            configuration.state.settings.content(of: \.site.storeURLFile)
        }
        var options = StoreOptions(
            cluster: settings.cluster.text, folder: folder, database: database,
            bytesMax: settings.site.resultsSize.bytes,
            site: webhook, timeScale: settings.timeScale)
        options.originalLineage = configuration.state.status.version?.lineage
        let disk = StoreThread(options, keyring: keyring, log: log) {
            [counted = instruments.counted] in
            counted.storeWrites.record($0)
        }
        disk.meter.record(loss: storeStart.loss)
        return try await StoreService(
            disk, identity: settings.linkIdentity(.store, of: gossip), keyring: keyring,
            gossip: gossip, loop: loop, log: log)
    }

    private func makeImporter(for store: StoreService) -> Importer {
        Importer(store, found: storeStart.formerRooms, queries, log: log) { room in
            SavedRoom(
                record: room.record, revision: room.revision, isExact: room.isExact,
                savedAt: room.savedAt)
        }
    }

    private func stop(
        _ players: PlayersRuntime?, _ rooms: RoomsRuntime?, _ store: StoreService?,
        isOrderly: Bool
    ) async {
        let settings = configuration.state.settings
        let hasStore = gossip.snapshot.view?.store != nil
        let timeMax = hasStore ? settings.replicaStopTimeMax : settings.stopTimeMax
        // Other nodes began to take the rooms and the store over while the players moved.
        let rest = max(settings.stopTimeMax, timeMax - (players?.moves.waitedFor ?? .zero))
        let end = ContinuousClock.now + rest - Self.leavingTime
        var timeLeft: Duration { max(Self.closingMin, end - .now) }
        rooms?.service.hurry(after: settings.roomsRampTime)
        let isReplaced = succession.isReplaced
        if isReplaced { await store?.stop(within: timeLeft) }
        // The files go first: the links of a balancer end with its players.
        if isOrderly, !isReplaced {
            await game.parts?.importer?.drain(within: timeLeft - Self.afterImportMin)
        }
        // Rooms that no server takes over stop first, so that no timer plays for their players.
        let parksFirst = isOrderly ? await rooms?.mustParkFirst ?? false : false
        if parksFirst { await rooms?.park(within: timeLeft) }
        await players?.stop(spread: isOrderly && !parksFirst ? settings.playersSpread : .zero)
        if isOrderly, !parksFirst {
            await rooms?.drain(within: settings.roomsDrainTime)
            await rooms?.park(within: timeLeft)
        }
        if isOrderly { await store?.drain(within: timeLeft - Self.closingMin) }
        await rooms?.stop()
        guard !isReplaced else { return }
        await store?.stop(within: isOrderly ? timeLeft : Self.closingMin)
    }

    private func playersNeeds(_ settings: Settings, _ rooms: RoomsRuntime?, _ tokens: SeatTokens)
        -> PlayersRuntime.Needs
    {
        PlayersRuntime.Needs(
            settings: settings, gossip: gossip, keyring: keyring, tokens: tokens, reports: reports,
            instruments: instruments, journal: journal, certificates: certificates,
            revocations: revocations,
            challenges: ACMEChallenges(queries), replays: ReplayDesk(queries),
            rooms: rooms?.service, inheritance: inheritance,
            log: log)
    }
}
