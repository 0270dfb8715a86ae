internal import Core
internal import NIOCore
internal import Referee

/// The tables of the simulated clients, with their settings and statistics. Used only on the
/// clients' event loop.
final class TablePool {
    let options: SimulatedClients.Options
    let loop: any EventLoop
    var endpoints: [Endpoint] = []
    var tables: [SimulatedTable] = []
    var statistics = ClientStatistics()
    var generator: SplitMix64
    private let start = NIODeadline.now()
    /// The times from a move to its event since the last sample.
    private var recent = Latency()
    /// The number of moves at the last sample.
    private var movesBefore = 0
    /// Whether the run is ending, so that players make no more moves.
    var isOver = false
    /// Whether players move only when they are told to.
    var isHeld = false

    init(_ options: SimulatedClients.Options, loop: any EventLoop) {
        self.options = options
        self.loop = loop
        generator = SplitMix64(seed: options.seed)
    }

    func open(_ count: Int) {
        for index in tables.count..<max(tables.count, count) {
            let table = SimulatedTable(index, pool: self)
            tables.append(table)
            statistics.tables += 1
            table.begin()
        }
    }

    func open(_ order: OrderedTable) -> EventLoopFuture<OrderedTable> {
        let done = loop.makePromise(of: OrderedTable.self)
        let table = SimulatedTable(statistics.tables, pool: self, order: (order, done))
        tables.append(table)
        statistics.tables += 1
        table.begin()
        return done.futureResult
    }

    /// Forgets an ordered table.
    func remove(_ table: SimulatedTable) {
        if table.referee.isOver { statistics.matches += 1 }
        statistics.add(table.referee)
        tables.removeAll { $0 === table }
        // A player of the table is still running.
        schedule(in: .zero) { withExtendedLifetime(table) {} }
    }

    /// Starts a new match after one was played to its end.
    func replace(_ table: SimulatedTable) {
        statistics.matches += 1
        guard options.playsAgain, let place = tables.firstIndex(where: { $0 === table }) else {
            return
        }
        statistics.add(table.referee)
        tables[place] = SimulatedTable(table.index, pool: self)
        tables[place].begin()
    }

    /// The statistics including the tables that are still playing.
    func currentStatistics() -> ClientStatistics {
        var statistics = statistics
        for table in tables {
            statistics.add(table.referee)
            statistics.slowMoves += table.unanswered
        }
        return statistics
    }

    /// Records the time from sending a move until a player received its event.
    func record(_ time: TimeAmount) {
        statistics.latencies.event.record(time)
        recent.record(time)
    }

    func takeSample(_ onSample: ((ClientSample) -> Void)?) {
        let sample = ClientSample(
            time: .now() - start, players: tables.count * options.players,
            seated: tables.reduce(0) { $0 + $1.seated }, moves: statistics.moves - movesBefore,
            median: recent.percentile(50), p99: recent.percentile(99),
            refusals: statistics.refusals.values.reduce(0, +),
            problems: statistics.problemCount + tables.reduce(0) { $0 + $1.referee.faults.count })
        (recent, movesBefore) = (Latency(), statistics.moves)
        if statistics.samples.count < ClientStatistics.samplesMax {
            statistics.samples.append(sample)
        }
        onSample?(sample)
    }

    func schedule(in time: TimeAmount, _ task: @escaping () -> Void) {
        _ = loop.assumeIsolated().scheduleTask(in: time, task)
    }
}
