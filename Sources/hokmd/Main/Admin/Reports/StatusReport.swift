import Link
import Monitoring
import StoreRuntime

/// The answer to `/v1/status`: a node and its cluster as this node sees them.
///
/// In all reports, the names and the order of the properties are the released JSON format (see
/// `JSONName`). A property that the previous release lacks must be optional, because today's commands
/// also read the reports of nodes that are not upgraded yet.
struct StatusReport: Codable {
    /// The current view: the servers that may own rooms, and the voters.
    struct View: Codable {
        var number: UInt64
        var serving: [String]
        var draining: [String]
        var voters: [String]
    }

    /// The rooms of the whole cluster, counted by whether they have a copy on another server.
    struct Rooms: Codable {
        var total: Int
        var replicated: Int
        var unreplicated: Int
        /// Rooms that can't continue because the server with their copy is unreachable.
        var paused: Int
    }

    /// The rooms on disks. Every replica has all rooms, so the figures are maxima and no sums.
    struct Storage: Codable {
        var rooms: Int
        var keepers: [String]
        var bytes: Int
        /// Nil if there was no write in the last ten seconds.
        var writeP99Seconds: Double?
        var restoredToday: Int
        var dealtAnewToday: Int
        var lostToday: Int
        /// Nil with the built-in store.
        var database: Database?
    }

    /// The PostgreSQL server, as a node that can use it reports it.
    struct Database: Codable {
        var address: String
        var tls: Bool
        /// The nodes that can use it, and those that can't.
        var connected: [String]
        var failing: [String]

        init?(_ reading: ClusterReading) {
            let all = reading.statuses.compactMap { node in
                node.status.figures?.database.map { (name: node.member.name, figures: $0) }
            }
            let usable = all.filter(\.figures.isUsable)
            guard let first = (usable.first ?? all.first)?.figures else { return nil }
            address = first.address
            tls = first.hasTLS && usable.allSatisfy(\.figures.hasTLS)
            connected = usable.map(\.name)
            failing = all.filter { !$0.figures.isUsable }.map(\.name)
        }
    }

    /// The addresses on which a node listens, with the actual ports; nil for ports that it does not
    /// open.
    struct Addresses: Codable {
        var players: String?
        var gossip: String?
        var link: String?
        var admin: String?
    }

    /// All numbers but `ready` are nil without an active scaler.
    struct Servers: Codable {
        var ready: Int
        var wanted: Int?
        var starting: Int?
        var min: Int?
        var max: Int?
    }

    struct Matches: Codable {
        var started = 0
        var completed = 0
        var abandoned = 0
        var lost = 0
        var ended = 0
    }

    /// Players' requests, by whether they were answered within a second.
    struct Availability: Codable {
        var share: Double?
        var requestsInTime = 0
        var requestsMissed = 0
        /// The time without a balancer or a server, in which no request could be counted.
        var downSeconds = 0
    }

    struct Cost: Codable {
        var currency: String?
        var today: Double?
        var forecast: Double?
        var budget: Double?
    }

    var cluster: String
    var ownName: String
    var version: String
    var mode: String
    var uptimeSeconds: Int
    var ready: Bool
    var unreadyReason: String?
    /// Whether this node sees a majority of the voters whose disks do not hang.
    var quorum: Bool
    var view: View?
    var nodes: [NodeSummary]
    var rooms: Rooms
    /// Players with a seat on all nodes, and how many the servers can take.
    var players: Int
    var capacity: Int
    /// Players' connections to all nodes of the cluster.
    var connections: Int
    /// Players who are waiting for a table.
    var queue: Int
    var scaler: ScalerSummary?
    var addresses: Addresses
    var alarms: [Alarm]
    var lastAlarm: EndedAlarm?
    /// When the report was made. Like all times in reports, it is RFC 3339 in UTC.
    var now: String
    /// The players for whom both the ready servers and the balancers have room.
    var seats = 0
    var seatsPerServer: Int?
    var spectators = 0
    var playersPaused = 0
    /// That of the slowest server; nil if there was no commit in the last ten seconds.
    var commitP99Seconds: Double?
    var commitAlarmSeconds = AlarmKind.slowAnswerSeconds
    var servers = Servers(ready: 0)
    var matchesToday = Matches()
    var availabilityToday = Availability()
    var scalerMode: String?
    var policyFallback: String?
    var policyFallbackReason: String?
    /// Nil unless the policy has `playersPerInstance: auto`.
    var seatsReason: String?
    var cost: Cost?
    /// Nil if no node stores rooms.
    var storage: Storage?
    /// Nil without a quorum.
    var survives: Survival?
    /// Nil unless files of release 0.3.0 are being imported.
    var migration: ImportReport?
    /// Nil until a balancer has reported.
    var balancers: BalancerDemand?
    /// Nil unless `hokmd backup` has saved this node.
    var backupAgeSeconds: Int?

    /// Sets the dashboard's headline numbers.
    mutating func addOverview(_ reading: ClusterReading, seats: Int, today: ActivityCounts) {
        let scaling = reading.scaling
        let ready = reading.readyServers
        self.seats = min(seats, reading.connectionsMax ?? seats)
        seatsPerServer = ready > 0 ? seats / ready : scaling?.seatsPerServer
        spectators = reading.figures.reduce(0) { $0 + $1.spectators }
        playersPaused = reading.figures.reduce(0) { $0 + $1.pausedPlayers }
        commitP99Seconds = reading.slowest?.seconds
        servers = Servers(
            ready: ready, wanted: scaling?.wanted, starting: scaling?.starting, min: scaling?.min,
            max: scaling?.max)
        balancers = BalancerDemand(reading)
        matchesToday = Matches(
            started: today[.matchesStarted], completed: today[.matchesCompleted],
            abandoned: today[.matchesAbandoned], lost: today[.matchesLost],
            ended: today.matchesEnded)
        availabilityToday = Availability(
            share: today.availability, requestsInTime: today[.answeredInTime],
            requestsMissed: today[.answersMissed], downSeconds: today[.secondsDown])
        scalerMode = scaling?.steering.mode
        policyFallback = scaling?.steering.fallback?.policy
        policyFallbackReason = scaling?.steering.fallback?.reason
        seatsReason = scaling?.steering.seatsReason
        cost = scaling?.cost.map {
            Cost(
                currency: $0.currency.isEmpty ? nil : $0.currency, today: $0.today,
                forecast: $0.forecast, budget: $0.budget)
        }
        let replicas = reading.statuses.filter { $0.status.figures?.store != nil }
        let stores = reading.figures.compactMap(\.store)
        guard !stores.isEmpty else { return }
        storage = Storage(
            rooms: stores.map(\.rooms).max() ?? 0, keepers: replicas.map(\.member.name),
            bytes: stores.map(\.bytes).max() ?? 0,
            writeP99Seconds: stores.compactMap(\.writeP99Seconds).max(),
            restoredToday: today[.roomsRestored], dealtAnewToday: today[.roomsDealtAnew],
            lostToday: today[.roomsLost], database: Database(reading))
    }
}
