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
