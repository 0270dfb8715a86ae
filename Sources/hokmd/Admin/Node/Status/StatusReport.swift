internal import Calls
package import Link
package import Monitoring
package import StoreRuntime

/// The answer to `/v1/status`: a node and its cluster as this node sees them.
///
/// In all reports, the names and the order of the properties are the released JSON format (see
/// `JSONName`). A property that the previous release lacks must be optional, because today's commands
/// also read the reports of nodes that are not upgraded yet.
package struct StatusReport: CallAnswer, Codable {
    /// The current view: the servers that may own rooms, and the voters.
    package struct View: Codable, Sendable {
        package var number: UInt64
        package var serving: [String]
        package var draining: [String]
        package var voters: [String]
    }

    /// The rooms of the whole cluster, counted by whether they have a copy on another server.
    package struct Rooms: Codable, Sendable {
        package var total: Int
        package var replicated: Int
        package var unreplicated: Int
        /// Rooms that can't continue because the server with their copy is unreachable.
        package var paused: Int
    }

    /// The rooms on disks. Every replica has all rooms, so the metrics are maxima and no sums.
    package struct Storage: Codable, Sendable {
        package var rooms: Int
        package var keepers: [String]
        package var bytes: Int
        /// Nil if there was no write in the last ten seconds.
        package var writeP99Seconds: Double?
        package var restoredToday: Int
        package var dealtAnewToday: Int
        package var lostToday: Int
        /// Nil with the built-in store.
        package var database: Database?
    }

    /// The PostgreSQL server, as a node that can use it reports it.
    package struct Database: Codable, Sendable {
        package var address: String
        package var tls: Bool
        /// The nodes that can use it, and those that can't.
        package var connected: [String]
        package var failing: [String]

        init?(_ reading: ClusterReading) {
            let all = reading.statuses.compactMap { node in
                node.status.metrics?.database.map { (name: node.member.name, metrics: $0) }
            }
            let usable = all.filter(\.metrics.isUsable)
            guard let first = (usable.first ?? all.first)?.metrics else { return nil }
            address = first.address
            tls = first.hasTLS && usable.allSatisfy(\.metrics.hasTLS)
            connected = usable.map(\.name)
            failing = all.filter { !$0.metrics.isUsable }.map(\.name)
        }
    }

    /// The addresses on which a node listens, with the actual ports; nil for ports that it does not
    /// open.
    package struct Addresses: Codable, Sendable {
        package var players: String?
        package var gossip: String?
        package var link: String?
        package var admin: String?
    }

    /// All numbers but `ready` are nil without an active scaler.
    package struct Servers: Codable, Sendable {
        package var ready: Int
        package var wanted: Int?
        package var starting: Int?
        package var min: Int?
        package var max: Int?
        package var booting: [ScalerMetrics.Booting]?
        package var lastError: String?
    }

    package struct Matches: Codable, Sendable {
        package var started = 0
        package var completed = 0
        package var abandoned = 0
        package var lost = 0
        package var ended = 0
    }

    /// Players' requests, by whether they were answered within a second.
    package struct Availability: Codable, Sendable {
        package var share: Double?
        package var requestsInTime = 0
        package var requestsMissed = 0
        /// The time without a balancer or a server, in which no request could be counted.
        package var downSeconds = 0
    }

    package struct Cost: Codable, Sendable {
        package var currency: String?
        package var today: Double?
        package var forecast: Double?
        package var budget: Double?
    }

    package var cluster: String
    package var ownName: String
    package var version: String
    package var mode: String
    package var uptimeSeconds: Int
    package var ready: Bool
    package var unreadyReason: String?
    /// Whether this node sees a majority of the voters whose disks do not hang.
    package var quorum: Bool
    package var view: View?
    package var nodes: [NodeSummary]
    package var rooms: Rooms
    /// Players with a seat on all nodes, and how many the servers can take.
    package var players: Int
    package var capacity: Int
    /// Players' connections to all nodes of the cluster.
    package var connections: Int
    /// Players who are waiting for a table.
    package var queue: Int
    package var scaler: ScalerSummary?
    package var addresses: Addresses
    package var alarms: [Alarm]
    package var lastAlarm: EndedAlarm?
    /// When the report was made. Like all times in reports, it is RFC 3339 in UTC.
    package var now: String
    /// The players for whom both the ready servers and the balancers have room.
    package var seats = 0
    package var seatsPerServer: Int?
    package var spectators = 0
    package var playersPaused = 0
    /// The 99th percentile of the commit time on the slowest server; nil if there was no commit in the last ten
    /// seconds.
    package var commitP99Seconds: Double?
    package var commitAlarmSeconds = AlarmKind.slowAnswerSeconds
    package var servers = Servers(ready: 0)
    package var matchesToday = Matches()
    package var availabilityToday = Availability()
    package var scalerMode: String?
    package var policyFallback: String?
    package var policyFallbackReason: String?
    /// Nil unless the policy has `playersPerInstance: auto`.
    package var seatsReason: String?
    package var cost: Cost?
    /// Nil if no node stores rooms.
    package var storage: Storage?
    /// Nil without a quorum.
    package var survives: Survival?
    /// Nil unless files of release 0.3.0 are being imported.
    package var migration: ImportReport?
    /// Nil until a balancer has reported.
    package var balancers: BalancerDemand?
    /// Nil unless `hokmd backup` has saved this node.
    package var backupAgeSeconds: Int?

    /// Sets the dashboard's headline numbers.
    mutating func addOverview(_ reading: ClusterReading, seats: Int, today: Counts) {
        let scaling = reading.scaling
        let ready = reading.readyServers
        self.seats = min(seats, reading.connectionsMax ?? seats)
        seatsPerServer = ready > 0 ? seats / ready : scaling?.seatsPerServer
        spectators = reading.metrics.reduce(0) { $0 + $1.spectators }
        playersPaused = reading.metrics.reduce(0) { $0 + $1.pausedPlayers }
        commitP99Seconds = reading.slowest?.seconds
        servers = Servers(
            ready: ready, wanted: scaling?.wanted, starting: scaling?.starting, min: scaling?.min,
            max: scaling?.max, booting: scaling?.booting, lastError: scaling?.lastError)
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
        let replicas = reading.statuses.filter { $0.status.metrics?.store != nil }
        let stores = reading.metrics.compactMap(\.store)
        guard !stores.isEmpty else { return }
        storage = Storage(
            rooms: stores.map(\.rooms).max() ?? 0, keepers: replicas.map(\.member.name),
            bytes: stores.map(\.bytes).max() ?? 0,
            writeP99Seconds: stores.compactMap(\.writeP99Seconds).max(),
            restoredToday: today[.roomsRestored], dealtAnewToday: today[.roomsDealtAnew],
            lostToday: today[.roomsLost], database: Database(reading))
    }
}
