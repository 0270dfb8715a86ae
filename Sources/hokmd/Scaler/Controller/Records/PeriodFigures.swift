internal import Link
internal import Policy

/// The cluster's figures and counts over a period, from a second to a day.
struct PeriodFigures: Equatable, Sendable {
    private struct Cell: Equatable {
        var value = 0.0
        /// The number of folded periods that had a value; 0 if the figure is unknown.
        var weight = 0.0
    }

    var counts = ActivityCounts()
    private var cells = [Cell](repeating: Cell(), count: Figure.foldings.count)

    /// Larger values are errors of measurement. The limit keeps sums and conversions in range.
    static let valueMax = 1e12

    init() {}

    /// - Parameters:
    ///   - servers: the number of ready servers, launched or started by hand.
    ///   - seats: those of these servers; nil if each has the policy's `playersPerInstance`.
    ///   - seconds: for how long the metrics were valid.
    init(
        _ metrics: ClusterMetrics, servers: Int, seats: Double? = nil, seconds: Double,
        policy: ScalingPolicy
    ) {
        let players = metrics[.players].value(.sum)
        let waiting = metrics[.queueLength].value(.sum)
        let planned = policy.capacity.size(learned: nil).seats(among: Double(servers))
        let seats = seats ?? Double(servers) * planned
        self[.players] = players
        self[.playersMax] = players
        self[.waiting] = waiting
        self[.waitingMax] = waiting
        self[.servers] = Double(servers)
        self[.seats] = seats
        self[.rooms] = metrics[.rooms].value(.sum)
        self[.cpu] = metrics[.cpu].value(.average)
        self[.cpuMax] = metrics[.cpu].value(.largest)
        self[.commitP99] = metrics[.responseTime].value(.largest)
        self[.seconds] = seconds
        self[.shortSeconds] = demand.map { $0 > seats ? seconds : 0 }
        self[.playerHours] = players.map { $0 * seconds / 3600 }
        self[.cost] = policy.cost.map {
            $0.blendedPrice * Double(metrics.ready + metrics.starting) * seconds / 3600
        }
    }

    /// The figures of a minute of which only the policy's metrics were stored, as by version 0.1.0.
    init(_ record: MinuteRecord, policy: ScalingPolicy) {
        let players = record.metrics[.players]
        let servers = players.fresh > 0 ? players.expected : record.metrics.ready
        self.init(record.metrics, servers: servers, seconds: 60, policy: policy)
        self[.connections] = record.metrics[.connections].value(.sum)
        self[.externalCapacity] = Double(max(servers - record.metrics.ready, 0))
    }

    subscript(figure: Figure) -> Double? {
        get { cells[figure.rawValue].weight > 0 ? cells[figure.rawValue].value : nil }
        set {
            cells[figure.rawValue] = Cell()
            guard let newValue, newValue >= 0, newValue <= Self.valueMax else { return }
            cells[figure.rawValue] = Cell(value: newValue, weight: 1)
        }
    }

    /// Players with a seat and those who wait. Without the latter, a shortage would hide itself.
    var demand: Double? { self[.players].map { $0 + (self[.waiting] ?? 0) } }

    /// Adds a shorter period. All periods that are added have the same weight in a mean.
    mutating func fold(_ part: PeriodFigures) {
        counts += part.counts
        for index in cells.indices where part.cells[index].weight > 0 {
            var cell = cells[index]
            let value = part.cells[index].value
            cell.weight += 1
            switch Figure.foldings[index] {
            case .mean: cell.value += (value - cell.value) / cell.weight
            case .minimum: cell.value = cell.weight == 1 ? value : min(cell.value, value)
            case .maximum: cell.value = max(cell.value, value)
            case .sum: cell.value += value
            }
            cells[index] = cell
        }
    }
}

/// A measurement of the whole cluster that scalers record for each minute. The raw values are
/// positions in `FigureSegment`.
enum Figure: Int, CaseIterable, Sendable {
    case players, playersMax, seats, waiting, waitingMax, servers, rooms, connections
    case cpu, cpuMax, commitP99, pauseMax
    /// `capacity` and `withinLimits` of the servers that the scaler did not launch.
    case externalCapacity, externalWithinLimits
    /// The time that was observed, and the part of it with fewer seats than players.
    case seconds, shortSeconds
    case playerHours, cost

    /// How the values of short periods give the value of a longer one.
    enum Folding { case mean, minimum, maximum, sum }

    static let foldings = allCases.map(\.folding)

    private var folding: Folding {
        switch self {
        case .players, .waiting, .servers, .rooms, .connections, .cpu, .externalCapacity,
            .externalWithinLimits:
            .mean
        case .seats: .minimum
        case .playersMax, .waitingMax, .cpuMax, .commitP99, .pauseMax: .maximum
        case .seconds, .shortSeconds, .playerHours, .cost: .sum
        }
    }
}
