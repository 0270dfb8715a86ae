import Calls
import Core
import JSON
import Link
import Monitoring
import Policy
import Testing

@testable import Scaler

/// A policy whose servers have 100 seats and cost a cent a minute.
func pricedPolicy(active: String = "calm", currency: String = "EUR") throws -> ScalingPolicy {
    let text = """
        apiVersion: hokmd/v1
        kind: ScalingPolicy
        policy: \(active)
        limits: {min: 2, max: 8}
        capacity: {playersPerInstance: 100, startTime: 5s}
        cost: {pricePerInstanceHour: 0.6, budgetPerDay: 200, currency: \(currency),
          revenuePerMatch: 0.005, fixedPerHour: 0.5}
        guards: {failedAction: {readyWithin: 20s}}
        policies: {calm: {fixed: 2}, busy: {fixed: 4}, lavish: {fixed: 8}}
        """
    return try ScalingPolicy(Array(text.utf8).span, file: "p", zone: { _ in nil })
}

/// The period of a minute in which two matches were completed.
func minuteMetrics(
    players: Double, waiting: Double = 0, servers: Int, policy: ScalingPolicy
) -> PeriodMetrics {
    var metrics = ClusterMetrics(ready: servers)
    (metrics[.players], metrics[.queueLength]) = (
        .even(players, servers: 1), .even(waiting, servers: 1)
    )
    var period = PeriodMetrics(metrics, servers: servers, seconds: 60, policy: policy)
    (period[.pauseMax], period.counts[.matchesCompleted]) = (0, 2)
    return period
}

/// A scaler with its records, as `ScalerLoop` connects them.
struct RecordsFixture {
    var scaler: ScalerFixture
    var records = ClusterRecords()
    var comparisons = ComparisonSchedule()
    var store: RecordStore?

    init(active: String = "calm") throws {
        scaler = ScalerFixture(try pricedPolicy(active: active))
    }

    mutating func run(_ seconds: Int) throws {
        for _ in 0..<seconds {
            scaler.turn()
            for write in records.observe(scaler.machine) { try store?.perform(write) }
        }
    }

    /// - Parameter minutes: relative to the present minute.
    mutating func record(
        _ minutes: Range<Int64>, players: Double, waiting: Double = 0, servers: Int
    ) {
        let period = minuteMetrics(
            players: players, waiting: waiting, servers: servers, policy: scaler.machine.policy)
        let now = scaler.now.minute
        for minute in minutes { records.history.add(period, of: now + minute, now: now) }
    }

    enum Question {
        case history(HistoryRange = .day)
        case minutes(before: Moment?)
        case events(HistoryRange = .day, TimelineEvent.Kind? = nil)
        case costs(days: Int = 35)
        case policies
    }

    func ask(_ question: Question) throws -> JSONValue {
        var snapshot = RecordsSnapshot(
            source: "sc1", records: records, comparisons: comparisons, machine: scaler.machine)
        _ = snapshot.records.finish(at: snapshot.now)
        let bytes =
            switch question {
            case .history(let range): snapshot.history(range).bytes
            case .minutes(let end): snapshot.minutes(before: end).bytes
            case .events(let range, let kind): snapshot.events(range, of: kind).bytes
            case .costs(let days): snapshot.costs(days: days).encodedJSON
            case .policies: snapshot.policies.encodedJSON
            }
        #expect(bytes.count < 255 << 10)
        return try JSONValue.parse(bytes)
    }

    /// The sentences of the events, newest first.
    func sentences(_ range: HistoryRange = .day, of kind: TimelineEvent.Kind? = nil) throws
        -> [String]
    {
        try ask(.events(range, kind))["events"]?.array?.compactMap { $0["text"]?.string } ?? []
    }
}
