internal import Core
internal import NIOCore
internal import Referee
internal import Sockets

/// The tables of the simulated clients, with their settings and statistics. Used only on the
/// clients' event loop.
final class TablePool {
    let options: SimulatedClients.Options
    let loop: SocketLoop
    var endpoints: [Endpoint] = []
    var tables: [SimulatedTable] = []
    var statistics = ClientStatistics()
    var generator: SplitMix64
    /// Players who have a connection and a seat now.
    var seated = 0
    /// The faults that the referees have found in messages.
    var faultCount = 0
    var messages = MessageCache()
    let handshakes = HandshakeQueue()
    private let start = NIODeadline.now()
    /// The times from a move to its event since the last sample.
    private var recent = Latency()
    /// The number of moves at the last sample.
    private var movesBefore = 0
    /// Whether the run is ending, so that players make no more moves.
    var isOver = false
    /// Whether players move only when they are told to.
    var isHeld = false

    init(_ options: SimulatedClients.Options, loop: SocketLoop) {
        self.options = options
        self.loop = loop
        loop.poller.isFair = false
        generator = SplitMix64(seed: options.seed &+ UInt64(options.share.number))
    }

    func open(_ count: Int) {
        for place in tables.count..<max(tables.count, options.share.tables(of: count)) {
            let table = SimulatedTable(options.share.index(at: place), pool: self)
            tables.append(table)
            statistics.tables += 1
            table.begin()
        }
    }

    func open(_ order: any TableOrder) -> EventLoopFuture<any TableOrder> {
        let done = loop.makePromise(of: (any TableOrder).self)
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

    /// Starts a new match in place of one that has ended, or whose players have left.
    func replace(_ table: SimulatedTable) {
        if table.referee.isOver { statistics.matches += 1 }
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
            seated: seated, moves: statistics.moves - movesBefore,
            median: recent.percentile(50), p99: recent.percentile(99),
            refusals: statistics.refusals.values.reduce(0, +),
            problems: statistics.problemCount - statistics.faults.count + faultCount,
            max: recent.max)
        recent = Latency()
        movesBefore = statistics.moves
        if statistics.samples.count < ClientStatistics.samplesMax {
            statistics.samples.append(sample)
        }
        onSample?(sample)
    }

    func schedule(in time: TimeAmount, _ task: @escaping () -> Void) {
        loop.run(after: time, task)
    }
}

/// The part of a run's tables that one of several processes plays: every `count`th table.
package struct TableShare: Equatable, Sendable {
    let number: Int
    let count: Int

    package init(number: Int = 0, of count: Int = 1) {
        self.number = number
        self.count = count
    }

    /// How many of the first `all` tables belong to this share.
    package func tables(of all: Int) -> Int { (all + count - 1 - number) / count }

    /// The number that one of this share's tables has in the whole run.
    func index(at place: Int) -> Int { place * count + number }
}
