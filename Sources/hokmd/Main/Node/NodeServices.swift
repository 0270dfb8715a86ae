import Calls
import Gossip
import Keys
import Link
import Logging
import Monitoring
import NodeAdmin
import ServiceLifecycle

/// Creates the services of a node, and gives each what it needs of the others. It starts none of them.
struct NodeServices: Sendable {
    /// What exists once the node has checked its files, and has started gossip.
    struct Start: Sendable {
        let settings: Settings
        let reload: @Sendable () throws(SettingsError) -> Settings
        let keyring: Keyring
        let gossip: GossipService
        let store: StoreStart
        let configuration: ConfigurationStart
        /// Nil unless this process takes the node over from another one.
        let inheritance: NodeInheritance?
        let manager: ServiceManager?
        let output: LogOutput
        let log: Logger
    }

    let game = RunningGame()
    let scaler: ScalerRuntime?
    let supervisor: Supervisor?
    /// Nil without a state directory.
    let recent: RecentFile?
    private let start: Start
    private let instruments = Instruments()
    private let reports = ReportStore()
    private let succession = Succession()
    private let queries: NodeQueries
    private let history: SharedHistory
    private let journal: RoomJournal
    private let audit: AuditTrail
    private let certificates: Certificates
    private let siteEvents: SiteEvents
    private let revocations: RevocationFollower
    private let configuration: ConfigurationService

    init(_ start: Start) {
        let settings = start.settings
        let gossip = start.gossip
        self.start = start
        queries = NodeQueries(gossip: gossip, service: reports.queries)
        history = SharedHistory(node: queries.name)
        journal = RoomJournal { gossip.snapshot.name(of: $0) }
        audit = AuditTrail(queries, isAtScaler: settings.auditsAtScaler)
        certificates = Certificates(
            keyring: start.keyring, timeScale: gossip.timeScale, counted: instruments.counted,
            log: start.log)
        siteEvents = SiteEvents(queries)
        configuration = ConfigurationService(
            start.configuration, settings: settings, isHandover: start.inheritance != nil,
            gossip: gossip, succession: succession,
            log: ConfigurationLog(log: start.log, audit: audit))
        revocations = RevocationFollower(queries, stateFolder: settings.stateDirectory?.text)
        recent = settings.stateDirectory.map { [history, succession] folder in
            RecentFile(
                folder: folder.text, history: history, keepsHoldings: settings.mode.hasScaler,
                isHandover: start.inheritance != nil
            ) {
                succession.isReplaced
            }
        }
        supervisor = start.manager.map { [game, instruments, reports] manager in
            Supervisor(
                manager: manager, game: game, loops: instruments.loops, reports: reports,
                gossip: gossip,
                mode: settings.mode.text, isMain: start.inheritance == nil)
        }
        scaler =
            !settings.mode.hasScaler
            ? nil
            : ScalerRuntime(
                settings, configuration: configuration, queries: queries,
                keyring: start.keyring, reports: reports,
                instruments: instruments, audit: audit, siteEvents: siteEvents, log: start.log)
        instruments.loops.add(gossip.eventLoop)
        instruments.metrics.collect { start.output.families }
        instruments.metrics.collect { [game] in game.parts?.players?.keys.map { [$0.metric] } ?? []
        }
    }

    var reloader: Reloader {
        Reloader(
            settings: start.settings, read: start.reload, output: start.output, log: start.log,
            gossip: start.gossip, audit: audit, configuration: configuration)
    }

    func balancerParts(with admin: AdminService) -> BalancerParts {
        BalancerParts(
            settings: start.settings, game: game, configuration: configuration,
            succession: succession, gossip: start.gossip,
            admin: admin,
            supervisor: supervisor, log: start.log)
    }

    /// The services in the order in which they start. They stop in reverse order.
    func all(with admin: AdminService) -> [any Service] {
        let settings = start.settings
        let cluster = ClusterService(
            gossip: start.gossip, succession: succession, log: start.log,
            needsLinks: settings.mode != .scaler,
            storedView: start.store.viewNumber)
        let game = GameService(
            game: game, queries: queries, keyring: start.keyring,
            reports: reports,
            instruments: instruments, journal: journal, certificates: certificates,
            revocations: revocations, configuration: configuration,
            siteEvents: siteEvents, succession: succession, log: start.log, storeStart: start.store,
            inheritance: start.inheritance?.players)
        let follower = KeyFollower(settings: settings, gossip: start.gossip, reload: start.reload)
        let all: [(any Service)?] = [
            cluster, supervisor, JournalLog(journal: journal, gossip: start.gossip, log: start.log),
            configuration, admin, game, MainNode.isBeside ? follower : nil, scaler,
        ]
        return all.compactMap { $0 }
    }

    /// Creates the admin port, and lets gossip answer guests. Call it once.
    func makeAdmin() -> AdminService {
        let settings = start.settings
        let gossip = start.gossip
        let invitations = InvitationHandler(
            settings: settings, gossip: gossip, audit: audit, scaler: scaler,
            configuration: configuration, log: start.log)
        gossip.answerGuests { invitations.answer($0, from: $1) }
        let causes = NodeCauses(
            scaler: scaler, audit: audit, certificates: certificates, board: instruments.alarms,
            configuration: configuration)
        let alarms = AlarmWatch(
            settings: settings, gossip: gossip, reports: reports, history: history, game: game,
            node: causes,
            siteEvents: siteEvents)
        let parts = ProcessParts(
            start, game: game, scaler: scaler, history: history, alarms: alarms,
            invitations: invitations,
            revocations: revocations, configuration: configuration, audit: audit)
        let node = AdminNode(
            parts, queries: queries, reports: reports, history: history, journal: journal,
            metrics: instruments.metrics)
        let sampling = NodeSampler.Needs(
            gossip: gossip, game: game, scaler: scaler, counted: instruments.counted,
            alarms: alarms, audit: audit, reports: reports,
            history: history)
        return AdminService(
            settings: settings, node: node, parts: parts, sampling: sampling,
            instruments: instruments,
            certificates: certificates, configuration: configuration, audit: audit,
            inherits: start.inheritance != nil,
            log: start.log)
    }
}
