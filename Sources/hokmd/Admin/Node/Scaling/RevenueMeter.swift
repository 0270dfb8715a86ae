import JSON
import Scaler
import StoreMessages
import StoreRuntime

/// Sums an amount in the `ref` of the store's results of the last seven days.
///
/// The store has each result once, so the sum needs no state of its own. The meter only caches it
/// for each minute, and reads a minute again when its number of entries has changed.
struct RevenueMeter: Sendable {
    let field: String
    private var minutes: [Int64: (entries: Int64, totals: ResultTotals)] = [:]

    private static let weekSeconds: Int64 = 7 * 86_400
    /// The store's thread also stores results, so each query is short.
    private static let secondsPerQuery: Int64 = 3_600
    private static let resultsPerQuery = 200
    /// Larger amounts are no money, and their sum could overflow.
    private static let amountMax = 1e15

    init(field: String) { self.field = field }

    /// Returns nil at the deadline. The next call continues the work.
    ///
    /// - Parameter now: in seconds since 1970.
    mutating func totals(
        in store: some StoreReading, now: Int64, until deadline: ContinuousClock.Instant
    )
        async throws -> ResultTotals?
    {
        let first = (now - Self.weekSeconds) / 60
        minutes = minutes.filter { $0.key >= first }
        var sum = ResultTotals()
        for start in stride(from: first * 60, through: now, by: Int(Self.secondsPerQuery)) {
            let counts = try await store.read { storage throws(StoreFailure) in
                try storage.eventCounts(in: start..<start + Self.secondsPerQuery)
            }
            for (minute, count) in counts {
                if minutes[minute]?.entries != count {
                    guard .now < deadline else { return nil }
                    minutes[minute] = (count, try await totals(of: minute, in: store))
                }
                sum.add(minutes[minute]?.totals ?? ResultTotals())
            }
        }
        return sum
    }

    private func totals(of minute: Int64, in store: some StoreReading) async throws
        -> ResultTotals
    {
        var sum = ResultTotals()
        var position = EventPosition(time: UInt64(minute * 60))
        while true {
            let page = try await store.read { [position] storage throws(StoreFailure) in
                try storage.results(after: position, limit: Self.resultsPerQuery)
            }
            let results = page.prefix { $0.time / 60 == minute }
            for result in results { sum.add(totals(ofResult: result.data)) }
            guard results.count == Self.resultsPerQuery, let last = results.last else { return sum }
            position = EventPosition(time: last.time, key: last.key)
        }
    }

    /// A site pays a stake out if the match has a winner, and otherwise gives it back.
    private func totals(ofResult json: [UInt8]) -> ResultTotals {
        var totals = ResultTotals()
        guard let result = try? JSONValue.parse(json, depthMax: 32) else { return totals }
        let value = field.split(separator: ".").reduce(result["ref"]) { $0?[String($1)] }
        let amount = (value?.double ?? value?.string.flatMap(Double.init))
            .flatMap { abs($0) <= Self.amountMax ? $0 : nil }
        if result["winner"]?.int != nil { totals.amount = amount ?? 0 }
        if result["reason"] == "completed" || result["reason"] == "conceded" {
            totals.completed = 1
            totals.completedWithoutAmount = amount == nil ? 1 : 0
        }
        return totals
    }
}
