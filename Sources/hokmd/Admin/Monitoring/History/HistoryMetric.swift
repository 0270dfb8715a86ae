/// Every measurement that histories keep, other than the counts of `Counter`.
///
/// The raw values of the `stored` ones are positions in the scaler's files.
package enum HistoryMetric: Int, CaseIterable, Sendable {
    case players, playersMax, seats, waiting, waitingMax, servers, rooms, connections
    case cpu, cpuMax, commitP99, pauseMax
    /// `capacity` and `withinLimits` of the servers that the scaler did not launch.
    case externalCapacity, externalWithinLimits
    /// The time that was observed, and the part of it with fewer seats than players.
    case seconds, shortSeconds
    case playerHours, cost
    case refusedPerMinute, memoryBytes, networkIn, networkOut

    /// How several values give one.
    enum Folding { case mean, minimum, maximum, sum }

    struct Row {
        /// The name of its series in answers.
        let name: String
        var overNodes = Folding.sum
        var overTime = Folding.mean
        /// The number of decimals in answers.
        var digits = 0
    }

    /// The metrics that scalers store for each minute.
    package static let stored = allCases.prefix { $0 != .refusedPerMinute }
    /// The series of the cluster's history, in the order of the file `recent`.
    package static let ofCluster: [HistoryMetric] = [
        .players, .playersMax, .seats, .waitingMax, .servers, .rooms, .connections, .cpu, .cpuMax,
        .commitP99, .refusedPerMinute,
    ]
    /// The series of a node's own history.
    static let ofNode: [HistoryMetric] = [
        .players, .rooms, .connections, .cpu, .memoryBytes, .commitP99, .networkIn, .networkOut,
    ]

    static let rows = allCases.map(\.row)

    var row: Row {
        switch self {
        case .players: Row(name: "players", digits: 1)
        case .playersMax: Row(name: "players_max", overTime: .maximum)
        case .seats: Row(name: "seats", overTime: .minimum)
        case .waiting: Row(name: "waiting_mean", digits: 1)
        case .waitingMax: Row(name: "waiting", overTime: .maximum)
        case .servers: Row(name: "servers", digits: 1)
        case .rooms: Row(name: "rooms", digits: 1)
        case .connections: Row(name: "connections", digits: 1)
        case .cpu: Row(name: "cpu", overNodes: .mean, digits: 3)
        case .cpuMax: Row(name: "cpu_max", overNodes: .maximum, overTime: .maximum, digits: 3)
        case .commitP99:
            Row(name: "commit_p99_seconds", overNodes: .maximum, overTime: .maximum, digits: 5)
        case .pauseMax: Row(name: "pause_max_seconds", overNodes: .maximum, overTime: .maximum)
        case .externalCapacity: Row(name: "external_capacity")
        case .externalWithinLimits: Row(name: "external_within_limits")
        case .seconds: Row(name: "seconds", overNodes: .maximum, overTime: .sum)
        case .shortSeconds: Row(name: "short_seconds", overNodes: .maximum, overTime: .sum)
        case .playerHours: Row(name: "player_hours", overTime: .sum)
        case .cost: Row(name: "cost", overTime: .sum)
        case .refusedPerMinute: Row(name: "refused", digits: 2)
        case .memoryBytes: Row(name: "memory_bytes", overTime: .maximum)
        case .networkIn: Row(name: "network_in")
        case .networkOut: Row(name: "network_out")
        }
    }
}
