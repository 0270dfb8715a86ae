import Admin
import Delivery
import Gateway
import Gossip
import Link
import Postgres
import Rooms
import Scaler
import Sockets
import Synchronization

/// The running parts of this node, shared by its services. Each service registers what it starts,
/// and the admin port reads it.
final class LocalNode: Sendable {
    struct Game: Sendable {
        /// Nil if the node runs no rooms.
        var rooms: RoomsService?
        /// Nil if the node has no player port.
        var players: PlayersRuntime?
        /// Both are nil without a state directory.
        var store: StoreService?
        var importer: Importer?

        var listener: PlayerListener? { players?.listener }
    }

    enum Phase: Sendable {
        case starting
        case running(Game)
        /// The node was told to stop, and its players are being disconnected.
        case stopping(Game)
    }

    let name: String
    /// Nil with the built-in store.
    let storeURL: PostgresURL?
    let metrics: MetricsRegistry
    /// The load reports of all servers.
    let reports = ReportStore()
    /// The metrics that the node's parts record.
    let counted: NodeMetrics
    /// The event loops that the watchdog checks.
    let loops = LiveLoops()
    let siteEvents: SiteEvents
    let revocations = RevocationFollower()
    private let began = ContinuousClock.now
    private let state = Mutex(Phase.starting)
    private let adminAddress = Mutex<HostPort?>(nil)
    private let keyFileIsStale = Atomic(false)
    private let wasReplaced = Atomic(false)
    private let auditLog = Mutex<AuditLog?>(nil)
    private let certificates = Mutex<[PlayerTLS]>([])
    private let scalerService = Mutex<ScalerService?>(nil)
    let drains = Mutex(DrainOrders())
    let invitations = Mutex(InvitationBook())
    let history = Mutex(LocalHistory())
    let revenue = Mutex<RevenueMeter?>(nil)
    /// Why the latest content of a reloaded file was refused, by the alarm that reports it.
    let fileProblems = Mutex<[AlarmKind: String]>([:])
    /// The options that a reload has found changed, and that need a restart.
    let waitingOptions = Mutex<[String]>([])
    /// See `NodeFigures.settings`.
    let settingDigests = Mutex<[UInt32]>([])

    init(name: String, storeURL: PostgresURL? = nil) {
        self.name = name
        self.storeURL = storeURL
        metrics = MetricsRegistry()
        counted = NodeMetrics(metrics)
        siteEvents = SiteEvents(node: name)
    }

    var phase: Phase { state.withLock { $0 } }
    var uptime: Duration { ContinuousClock.now - began }

    /// The game's services; nil until they run.
    var game: Game? {
        switch phase {
        case .starting: nil
        case .running(let game), .stopping(let game): game
        }
    }

    var store: StoreService? { game?.store }

    /// The address of the admin port; nil until it listens.
    var admin: HostPort? {
        get { adminAddress.withLock { $0 } }
        set { adminAddress.withLock { $0 = newValue } }
    }

    /// Whether the key file lacks the cluster's primary key and can't be written.
    var isKeyFileStale: Bool {
        get { keyFileIsStale.load(ordering: .relaxed) }
        set { keyFileIsStale.store(newValue, ordering: .relaxed) }
    }

    /// Whether this process has handed the node over to a new one.
    var isReplaced: Bool {
        get { wasReplaced.load(ordering: .relaxed) }
        set { wasReplaced.store(newValue, ordering: .relaxed) }
    }

    /// The audit log; nil if there is none.
    var audit: AuditLog? {
        get { auditLog.withLock { $0 } }
        set { auditLog.withLock { $0 = newValue } }
    }

    /// Registers certificates that `reloadCertificates` reads again.
    func register(_ tls: PlayerTLS) {
        certificates.withLock { $0.append(tls) }
    }

    /// That of the certificate in use; nil without TLS.
    var certificateValidity: CertificateValidity? { certificates.withLock { $0.last }?.validity }

    func reloadCertificates() {
        for tls in certificates.withLock({ $0 }) { tls.reload() }
    }

    /// This node's scaler; nil until it runs.
    var scaler: ScalerService? {
        get { scalerService.withLock { $0 } }
        set { scalerService.withLock { $0 = newValue } }
    }

    func markRunning(_ game: Game) {
        state.withLock { $0 = .running(game) }
    }

    func markStopping() {
        state.withLock { phase in
            if case .running(let game) = phase { phase = .stopping(game) }
        }
    }

    /// Records how long commits, pauses and failovers take.
    var observer: RoomsService.Observer {
        let counted = counted
        return RoomsService.Observer(
            commit: { counted.commits.record($0) },
            pause: { counted.record(pause: $0, in: counted.pauses) },
            failover: { counted.record(pause: $0, in: counted.failovers) })
    }
}
