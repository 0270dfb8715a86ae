/// A metric that a policy can use.
package enum Metric: UInt8, CaseIterable, Sendable {
    case cpu, memory, errors, requests, responseTime, players, rooms, roomsCreated, queueLength
    case connections, diskRead, diskWrite, networkIn, networkOut

    /// The kind of value that a server reports.
    package enum Kind: Sendable {
        /// A fraction, 0…1, of what the server has.
        case share
        /// A time in seconds.
        case time
        /// A number that can be added up over all servers.
        case amount
        /// A counter of events, given as a rate per second.
        case counter
    }

    package var name: String {
        switch self {
        case .cpu: "cpu"
        case .memory: "memory"
        case .errors: "errors"
        case .requests: "requests"
        case .responseTime: "response_time_p99"
        case .players: "players"
        case .rooms: "rooms"
        case .roomsCreated: "rooms_created"
        case .queueLength: "queue_length"
        case .connections: "connections"
        case .diskRead: "disk_read"
        case .diskWrite: "disk_write"
        case .networkIn: "network_in"
        case .networkOut: "network_out"
        }
    }

    package var kind: Kind {
        switch self {
        case .cpu, .memory: .share
        case .responseTime: .time
        case .players, .rooms, .queueLength, .connections: .amount
        case .errors, .requests, .roomsCreated, .diskRead, .diskWrite, .networkIn, .networkOut:
            .counter
        }
    }

    package init?(name: some StringProtocol) {
        guard let metric = Self.allCases.first(where: { $0.name == name }) else { return nil }
        self = metric
    }
}

/// How the values of several servers are combined into one.
package enum Aggregate: String, CaseIterable, Sendable {
    case average = "avg"
    case largest = "max"
    case smallest = "min"
    case sum
    /// The smallest value that 95 % of the servers do not exceed.
    case p95
    /// For counters: the events per second over all servers. For `errors`: their share of
    /// `requests`.
    case rate
}
