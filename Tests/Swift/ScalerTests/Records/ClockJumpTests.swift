import Core
import JSON
import Link
import Monitoring
import Policy
import TestSupport
import Testing

@testable import Scaler

@Suite struct ClockJumpTests {
    private static let year = Duration.seconds(365 * 86_400)

    @Test func `a full history loses no day when the clock jumps to other years`() throws {
        let folder = try ScriptFolder()
        var store = HistoryStore(directory: folder.path)
        let days: [Int64] = Array(-40...0) + [365, 730, -3_650, 100]
        store.files.readEarliestTime = { monday }
        for day in days {
            try store.append(
                MinuteRecord(minute: monday.minute + day * 1_440, metrics: ClusterMetrics(ready: 1))
            )
        }
        #expect(store.load(upTo: monday).minutes.count == 37)
    }

    @Test func `the cost of a day includes the minutes after a jump`() throws {
        let (folder, policy) = (try ScriptFolder(), try pricedPolicy())
        let store = RecordStore(folder: folder.path)
        try store.perform(.daily(days: [["day": .string(monday.date), "cost": 0.02]], Timeline()))
        for minute in monday.minute..<monday.minute + 10 {
            try store.perform(
                .minute(minute, minuteMetrics(players: 1, servers: 2, policy: policy)))
        }
        let records = store.load(policy: policy, at: monday + .seconds(86_400)).records
        #expect(try #require(records.history.days.steps[monday.day]?[.cost]) > 0.19)
    }

    @Test(arguments: [true, false])
    func `events expire by the steady clock`(isAhead: Bool) throws {
        var (records, fixture) = (ClusterRecords(), ScalerFixture(try pricedPolicy()))
        for day in 0..<50 {
            let time = monday - .seconds(day * 86_400)
            records.timeline.add(TimelineEvent(.operator, "\(day)", at: time))
        }
        if isAhead {
            (fixture.now, records.earliest) = (fixture.now + Self.year, monday + .seconds(1))
        }
        for _ in 0..<3 {
            fixture.run(1)
            _ = records.observe(fixture.machine)
        }
        #expect(records.timeline.events.values.count { $0.kind == .operator } == 35)
    }

    @Test func `a full series keeps its window when the clock jumps`() {
        var series = TimeSeries(stepSeconds: 1, stepsKept: 80)
        for minute: Int64 in Array(0..<90) + [500_000] {
            series.add(PeriodMetrics(), at: minute, now: minute)
        }
        #expect(series.window(at: 89).allSatisfy { series.steps[$0] != nil })
    }

    @Test(.tier(.check), arguments: [true, false])
    func `an operator's choice of a policy ends by a new time only if that lasts`(returns: Bool)
        throws
    {
        var fixture = ScalerFixture(try pricedPolicy())
        fixture.run(2)
        let until = (monday + .seconds(7_200)).milliseconds
        fixture.machine.refusal(ofSwitch: ["policy": "busy", "until": "\(until)"])
        fixture.now = fixture.now + Self.year
        fixture.run(8)
        if returns { fixture.now = fixture.now - Self.year }
        fixture.run(3_600)
        #expect(fixture.machine.policy.active == (returns ? "busy" : "calm"))
    }

    @Test func `the forecast is learned again from the files`() throws {
        let text = """
            apiVersion: hokmd/v1
            kind: ScalingPolicy
            policy: predictive
            capacity: {playersPerInstance: 50, startTime: 5s}
            policies:
              predictive: {forecast: {metric: players, speaksAfter: 10m}, lead: {out: start, in: 5m}, fallback: {fixed: 2}}
            """
        let policy = try ScalingPolicy(Array(text.utf8).span, file: "p", zone: { _ in nil })
        let folder = try ScriptFolder()
        var metrics = ClusterMetrics(ready: 2)
        metrics[.players] = .even(60, servers: 2)
        for minute: Int64 in -30..<0 {
            try HistoryStore(directory: "\(folder.path)/history")
                .append(MinuteRecord(minute: monday.minute + minute, metrics: metrics))
        }
        var engine = PolicyEngine(policy)
        engine.learn(metrics: metrics, at: monday + Self.year)
        let store = RecordStore(folder: folder.path)
        engine.adoptForecasts(
            of: RestoredHistory(from: store, policy: policy, at: monday).forecasts)
        let forecast = try #require(engine.decide(metrics: metrics, at: monday).input.forecast)
        #expect(forecast.unusableReason == nil)
    }
}
