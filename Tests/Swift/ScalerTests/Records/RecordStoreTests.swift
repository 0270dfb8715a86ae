import Backtest
import Core
import Glibc
import JSON
import Link
import Monitoring
import Platform
import Policy
import TestSupport
import Testing

@testable import Scaler

@Suite struct RecordStoreTests {
    private let folder: ScriptFolder
    private let store: RecordStore
    private let policy: ScalingPolicy
    private var fixture: RecordsFixture

    init() throws {
        (folder, policy, fixture) = (try ScriptFolder(), try pricedPolicy(), try RecordsFixture())
        var store = RecordStore(folder: folder.path)
        // The times of these tests are all true.
        store.readEarliestTime = { monday + .seconds(3_650 * 86_400) }
        self.store = store
        fixture.store = store
    }

    private func size(_ name: String) -> Int {
        var status = stat()
        return stat("\(folder.path)/history/\(name)", &status) == 0 ? Int(status.st_size) : 0
    }

    private mutating func load(_ path: String, at time: String) throws {
        let now = try #require(Moment(text: time))
        let loaded = RecordStore(folder: "\(Checkout.fixtures)/\(path)").load(
            policy: policy, at: now)
        #expect(loaded.faults == [])
        (fixture.records, fixture.scaler.machine.context.now) = (loaded.records, now)
    }

    @Test mutating func `the minutes of release 0_1_0 appear in the charts and costs`() throws {
        try load("Released/0.1.0/state", at: "2026-12-22T10:00Z")
        let history = try fixture.ask(.history())
        #expect(fixture.records.history.demand.minutes.count == 10)
        #expect(history["start"] == "2026-12-22T08:56:00Z" && history["players"]?[0] == 16.7)
        #expect(history["seats"]?[1] == 300 && history["refused"]?[1] == .null)
        #expect(try #require(fixture.ask(.costs())["today"]?.double) > 0.1)
    }

    @Test(arguments: [
        ("0.2.0", "2026-12-25T23:30Z"), ("0.3.0", "2026-12-29T04:00Z"),
        ("0.4.0", "2027-01-02T19:30Z"), ("0.5.0", "2027-01-04T22:30Z"),
        ("0.6.0", "2027-01-08T19:30Z"),
    ])
    mutating func `the events and costs of a release are those that it answered`(
        release: String, time: String
    ) throws {
        try load("Released/\(release)/state", at: time)
        func answered(_ name: String) throws -> JSONValue {
            let path = "\(Checkout.fixtures)/Released/\(release)/\(name).json"
            return try JSONValue.parse(try File.read(path, bytesMax: 1_000))
        }
        #expect(try fixture.ask(.events())["events"] == answered("events")["events"])
        let (day, expected) = (
            try fixture.ask(.costs())["days"]?[0], try answered("costs")["days"]?[0]
        )
        for field in ["day", "player_hours", "matches_started", "matches_completed"] {
            #expect(try day?[field] == #require(expected?[field]), "\(field)")
        }
    }

    @Test func `the minutes in a backup can be read years later`() throws {
        let backup = HistoryStore(directory: "\(Checkout.fixtures)/Released/0.1.0/state/history")
        let later = try #require(Moment(text: "2030-01-01T00:00Z"))
        #expect(backup.loadNewest(upTo: later).minutes.count == 10)
    }

    @Test mutating func `the upgrade from release 0_1_0 is a deploy`() throws {
        try load("Released/0.1.0/state", at: "2026-12-22T10:00Z")
        var records = fixture.records
        let nodes = [DeployWatch.Node(name: "a1", version: "0.2.0", mode: 7)]
        records.deploys.observe(nodes, at: fixture.scaler.machine.now, in: &records.timeline)
        #expect(records.timeline.events.values.map(\.text) == ["0.2.0 on a1"])
    }

    @Test mutating func `the golden files of format 1 are read and written`() throws {
        try load("History/golden", at: "2027-03-01T00:01Z")
        let path = "\(Checkout.fixtures)/History/golden/history/figures-2027-03-01"
        let metrics = try #require(fixture.records.history.days.steps[monday.day])
        #expect((metrics[.players], metrics[.seats], metrics[.cost]) == (1, 3, 18))
        #expect((metrics.counts[.matchesCompleted], metrics.counts[.returnedWithinWeek]) == (2, 17))
        #expect(
            MetricSegment.layout.header + MetricSegment.encode(metrics, of: monday.minute)
                == (try? File.read(path, bytesMax: 1_000)))
        #expect(try fixture.sentences() == ["3 → 4 servers: ready after 41 s", "Drained b2"])
        #expect(try fixture.ask(.costs(days: 400))["days"]?[0]?["cost"] == 21.5)
    }

    @Test mutating func `each counter that histories keep outlasts a restart`() throws {
        let store = RecordStore(folder: folder.path)
        var metrics = minuteMetrics(players: 1, servers: 1, policy: fixture.scaler.machine.policy)
        for counter in Counter.kept { metrics.counts[counter] = counter.rawValue + 1 }
        try store.perform(.minute(monday.minute, metrics))
        let (records, faults) = store.load(policy: fixture.scaler.machine.policy, at: monday)
        #expect(faults.isEmpty && records.history.days.steps[monday.day]?.counts == metrics.counts)
    }

    @Test mutating func `a restart keeps the records, also after a torn line`() throws {
        fixture.scaler.players = 80
        try fixture.run(3)
        fixture.scaler.machine.reload(try pricedPolicy(active: "busy"))
        try fixture.run(70)
        for write in fixture.records.finish(at: fixture.scaler.now) { try store.perform(write) }
        let before = try [
            fixture.ask(.history()), fixture.ask(.events()), fixture.ask(.costs())["days"],
        ]
        try ScalerStore(existing: folder.path).append(
            Array("{\"id".utf8), to: "history/events.jsonl")
        let loaded = store.load(policy: policy, at: fixture.scaler.now)
        fixture.records = loaded.records
        let after = try [
            fixture.ask(.history()), fixture.ask(.events()), fixture.ask(.costs())["days"],
        ]
        for (one, other) in zip(before, after) { #expect(one == other) }
        #expect(loaded.faults.count == 1)
        try fixture.run(1)
        #expect(store.load(policy: policy, at: fixture.scaler.now).faults == [])
    }

    @Test mutating func `the exported trace has the minutes that have passed`() throws {
        fixture.scaler.players = 80
        try fixture.run(200)
        let csv = fixture.records.history.demand.csv
        let trace = try Trace(file: Array(csv.utf8))
        #expect(trace.samples.count == 3 && trace.samples.last?.value == 80, "\(csv)")
        #expect(csv.hasSuffix(",2,0\n"), "two servers are ready, and none starts")
    }

    @Test mutating func `the exported trace has the stored minutes of an earlier run`() throws {
        try load("Released/0.1.0/state", at: "2026-12-22T10:00Z")
        let stored = HistoryStore(directory: "\(Checkout.fixtures)/Released/0.1.0/state/history")
            .loadNewest(upTo: fixture.scaler.machine.now).minutes
        #expect(stored.count == 10 && fixture.records.history.demand.csv == stored.csv)
    }

    @Test func `a damaged record is refused, and a damaged event does no harm`() {
        var generator = SplitMix64(seed: testSeed)
        let record = MetricSegment.encode(
            minuteMetrics(players: 9, servers: 2, policy: policy), of: 7)
        for _ in 0..<300 {
            var (bytes, line) = (record, scaling(at: monday, text: "why").json.bytes)
            bytes[.random(in: bytes.indices, using: &generator)] ^= .random(
                in: 1...255, using: &generator)
            #expect(MetricSegment.record(bytes[...]) == nil, "SEED=\(testSeed)")
            line[.random(in: line.indices, using: &generator)] = .random(
                in: 32...126, using: &generator)
            guard let event = (try? JSONValue.parse(line)).flatMap(TimelineEvent.init(json:)) else {
                continue
            }
            #expect(TimelineEvent(json: event.json) == event, "SEED=\(testSeed)")
        }
    }

    private func scaling(at time: Moment, text: String) -> TimelineEvent {
        var event = TimelineEvent(.scaling, text, at: time)
        event.change = ScalingChange(from: 2, to: 3, state: .ready)
        return event
    }

    @Test(.tier(.check))
    mutating func `history and events stay within their sizes for more than 35 days`() throws {
        let metrics = minuteMetrics(players: 150, servers: 2, policy: policy)
        let start = monday.minute - 38 * 1_440
        var records = ClusterRecords()
        for minute in start...monday.minute {
            let now = Moment(minute: minute)
            records.history.add(metrics, of: minute, now: minute)
            // Every minute of one day shows the size of a file, and a minute a day their number.
            if now.day == monday.day - 1 || minute % 1_440 == 0 {
                try store.perform(.minute(minute, metrics))
            }
            if minute % 5 == 0 { records.timeline.add(scaling(at: now, text: "")) }
            guard minute % 1_440 == 0 else { continue }
            records.timeline.add(TimelineEvent(.operator, "daily", at: now))
            for write in records.finish(at: now) { try store.perform(write) }
            #expect(records.timeline.events.count <= 10_000 && size("events.jsonl") <= 16 << 20)
        }
        fixture.records = records
        try fixture.run(1)
        let sizes = (Int64(0)...38).map {
            size("figures-\(Moment(minute: start + $0 * 1_440).date)")
        }
        #expect(sizes.count { $0 > 0 } == 37 && sizes.max() == 305_288)
        #expect(records.history.demand.minutes.count <= 36 * 1_440)
        for (range, points) in [(HistoryRange.day, 720), (.week, 672), (.fiveWeeks, 840)] {
            #expect(try fixture.ask(.history(range))["seats"]?.array?.count == points)
            #expect(records.history.series(of: range).steps.count <= points * 9 / 8)
        }
        let answer = try fixture.ask(.events(.fiveWeeks))
        #expect(answer["events"]?.array?.count { $0["text"] == "daily" } == 35)
        #expect(try #require(answer["omitted"]?.int) > 0)
        #expect(fixture.records.timeline.select { $0.kind == .operator }.count == 35)
        #expect(try fixture.ask(.costs())["week_before"] == 201.6)
    }

    @Test func `a full file of events is replaced`() throws {
        var timeline = Timeline()
        let event = scaling(at: monday, text: "")
        timeline.add(event)
        try store.perform(.events([event], of: timeline))
        let line = size("events.jsonl")
        #expect(truncate("\(folder.path)/history/events.jsonl", (16 << 20) - line + 1) == 0)
        try store.perform(.events([event], of: timeline))
        #expect(size("events.jsonl") == line)
    }

    @Test mutating func `the cost of a day is kept for 400 days`() throws {
        for day: Int64 in -450..<0 {
            fixture.record(day * 1_440..<day * 1_440 + 1, players: 1, servers: 3)
        }
        try fixture.run(1)
        fixture.records = store.load(policy: policy, at: monday).records
        let days = try #require(fixture.ask(.costs(days: 400))["days"]?.array)
        #expect(days.count == 399 && days.allSatisfy { $0["cost"] == 0.03 })
    }
}
