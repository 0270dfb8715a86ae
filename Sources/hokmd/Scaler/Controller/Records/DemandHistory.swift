package import Backtest
package import Core
package import JSON
internal import Monitoring
internal import Policy

/// The demand and the cost of each recorded minute of the last 35 days, for backtests, estimates
/// of costs and the exported trace.
package struct DemandHistory: Equatable, Sendable {
    struct Minute: Equatable {
        /// Minutes since 1970.
        var number: Int64
        var players: Float
        var waiting: Float
        var cost: Double
        var others = TraceRow()

        var demand: Double { Double(players + waiting) }
    }

    /// In ascending order, each minute once.
    private(set) var minutes: [Minute] = []
    /// The servers that the scaler did not launch, as moving averages over about a week. They
    /// carry players for free.
    private var externalCapacity = 0.0
    private var externalWithinLimits = 0.0
    /// The running scaler's `ClusterMetrics.serverLimit`.
    package internal(set) var serverLimit: Double?

    static let minutesPerDay: Int64 = 1_440
    static let minutesPerWeek = 7 * minutesPerDay
    static let minutesKept = 35 * minutesPerDay
    /// So many minutes take less than the 256 KiB of an answer.
    private static let pageLength = 4_320

    package init() {}

    mutating func add(_ metrics: PeriodMetrics, of number: Int64) {
        guard let players = metrics[.players] else { return }
        let span = Double(min(Int64(minutes.count) + 1, Self.minutesPerWeek / 2))
        externalCapacity += ((metrics[.externalCapacity] ?? 0) - externalCapacity) / span
        externalWithinLimits +=
            ((metrics[.externalWithinLimits] ?? 0) - externalWithinLimits) / span
        let minute = Minute(
            number: number, players: Float(players), waiting: Float(metrics[.waiting] ?? 0),
            cost: metrics[.cost] ?? 0)
        let place = index(of: number)
        if place < minutes.count, minutes[place].number == number {
            // The scaler restarted within this minute, or the clock was set back.
            minutes[place].cost += minute.cost
        } else {
            minutes.insert(minute, at: place)
        }
        if minutes.count > Self.minutesKept + Self.minutesPerDay {
            minutes.removeFirst(Int(Self.minutesPerDay))
        }
    }

    /// Adds the other metrics to a minute that has been added.
    mutating func add(_ record: MinuteRecord) {
        let place = index(of: record.minute)
        guard place < minutes.count, minutes[place].number == record.minute else { return }
        minutes[place].others = TraceRow(record.metrics)
    }

    var csv: String { TraceRow.csv(minutes.lazy.map { ($0.number, $0.players, $0.others) }) }

    private var external: ExternalServers {
        let capacity = (min(max(externalCapacity, 0), 1e6) * 10).rounded() / 10
        return ExternalServers(
            count: Int(capacity.rounded(.up)),
            withinLimits: Int(min(max(externalWithinLimits, 0), 1e6).rounded()), capacity: capacity)
    }

    /// The index of the first minute that is not before the given one.
    private func index(of number: Int64) -> Int {
        guard let last = minutes.last, last.number >= number else { return minutes.count }
        return minutes.suffix(fromFirst: { $0.number >= number }).startIndex
    }

    /// The recorded ones among `count` minutes.
    func slice(from first: Int64, count: Int64) -> ArraySlice<Minute> {
        minutes[index(of: first)..<index(of: first + max(count, 0))]
    }

    // MARK: Backtests

    /// The demand of the 35 days before `end`; nil if fewer than two minutes were recorded.
    package func trace(before end: Moment) -> Trace? {
        let samples = slice(from: end.minute - Self.minutesKept, count: Self.minutesKept).map {
            Trace.Sample(at: Moment(minute: $0.number), value: $0.demand)
        }
        return samples.count < 2 ? nil : Trace(samples: samples)
    }

    package func spent(from start: Moment, to end: Moment) -> Double {
        slice(from: start.minute, count: end.minute - start.minute).cost
    }

    /// Adapts a backtest to recorded minutes, so that its cost can be compared with `spent`.
    package func prepare(_ backtest: inout Backtest) {
        backtest.external = external
        backtest.serverLimit = serverLimit
        backtest.sampleLength = .seconds(60)
        // The recorded players already came and went at random.
        backtest.noiseSeed = nil
    }

    // MARK: Transfer to `hokmd policy backtest`

    /// The newest minutes before a time.
    func page(before end: Moment) -> JSONValue {
        let page = minutes[..<index(of: end.minute)].suffix(Self.pageLength)
        let rows = page.map { minute -> JSONValue in
            [
                .int(minute.number * 60), .rounded(Double(minute.players), digits: 1),
                .rounded(Double(minute.waiting), digits: 1), .rounded(minute.cost, digits: 8),
            ]
        }
        return [
            "more": .bool(page.startIndex > 0), "server_limit": .rounded(serverLimit, digits: 1),
            "external_capacity": .rounded(external.capacity, digits: 3),
            "external_within_limits": .count(external.withinLimits), "minutes": .array(rows),
        ]
    }

    /// Adds the minutes of a page that are older than all present ones. Invalid rows are skipped.
    ///
    /// - Returns: the time before which there are more minutes; nil if there are none.
    package mutating func prepend(page: JSONValue) -> Moment? {
        var older = DemandHistory()
        for row in page["minutes"]?.array ?? [] {
            guard let seconds = row[0]?.int, (0..<1 << 37).contains(seconds),
                Int64(seconds / 60) < (minutes.first?.number ?? .max)
            else { continue }
            var metrics = PeriodMetrics()
            metrics[.players] = row[1]?.double
            metrics[.waiting] = row[2]?.double
            metrics[.cost] = row[3]?.double
            older.add(metrics, of: Int64(seconds / 60))
        }
        minutes = older.minutes + minutes
        externalCapacity = page["external_capacity"]?.double ?? 0
        externalWithinLimits = page["external_within_limits"]?.double ?? 0
        serverLimit = page["server_limit"]?.double.map { min(max($0, 1), 1e6) }
        guard page["more"]?.bool == true, minutes.count < Self.minutesKept else { return nil }
        return older.minutes.first.map { Moment(minute: $0.number) }
    }
}

extension ArraySlice<DemandHistory.Minute> {
    var cost: Double { reduce(0) { $0 + $1.cost } }

    var meanPlayers: Double? {
        isEmpty ? nil : reduce(0) { $0 + Double($1.players) } / Double(count)
    }
}
