import Backtest
import Core
import Glibc
import Monitoring
import Policy
import TestSupport
import Testing

@testable import Scaler

@Suite struct HistoryTests {
    private func metrics(players: Double, ready: Int = 2) -> ClusterMetrics {
        var metrics = ClusterMetrics(ready: ready, startTime: .milliseconds(1500))
        metrics[.players] = MetricSummary([players / 2, players / 2], expected: 2)
        metrics[.cpu] = MetricSummary([0.25, 0.75], expected: 2)
        return metrics
    }

    private func record(_ minute: Int64, players: Double = 100) -> MinuteRecord {
        MinuteRecord(minute: minute, metrics: metrics(players: players))
    }

    @Test func `a minute is the mean of those of its seconds that have reports`() {
        var history = MinuteMeans()
        var ended: [MinuteRecord] = []
        for second in 0...120 {
            var given = metrics(players: second < 30 ? 100 : 200)
            if second >= 45 { given[.players] = .missing }
            if let minute = history.observe(given, at: monday + .seconds(second)) {
                ended.append(minute)
            }
        }
        #expect(ended.map(\.minute) == [monday.minute, monday.minute + 1])
        #expect(ended[0].metrics[.players].sum == 400.0 / 3)
        #expect(ended[0].metrics[.cpu].largest == 0.75 && ended[0].metrics.ready == 2)
        #expect(ended[1].metrics[.players].value(.sum) == nil)
    }

    @Test func `the latest second is the one observed last, also after the clock was set back`() {
        var means = MinuteMeans()
        for second in [9_000, 8_000] {
            _ = means.observe(metrics(players: Double(second)), at: monday + .seconds(second))
        }
        #expect(means.latestSecond?.at == monday + .seconds(8_000))
        #expect(means.latestSecond?.metrics[.players].value(.sum) == 8_000)
    }

    @Test func `a minute is equal after encoding and decoding`() {
        let minute = record(29_000_000, players: 1234)
        let bytes = HistorySegment.encode(minute)
        #expect(bytes.count == HistorySegment.recordBytes)
        let (records, damaged) = HistorySegment.decode(HistorySegment.header + bytes)
        #expect(records == [minute] && damaged == 0)
    }

    @Test func `the stored format of a minute does not change unnoticed`() {
        let bytes = HistorySegment.header + HistorySegment.encode(record(29_000_000))
        #expect(bytes.prefix(8) == [0x48, 0x4B, 0x4D, 0x48, 1, 14, 0x30, 1])
        #expect(bytes.count == 312)
        #expect(bytes.suffix(4) == Self.checksum)
        #expect(CRC32.checksum(Array("123456789".utf8)[...]) == 0xCBF4_3926)
    }

    private static let checksum: [UInt8] = [117, 126, 235, 49]

    @Test func `damaged minutes are skipped, and a torn tail is not damage`() {
        var generator = SplitMix64(seed: testSeed)
        let all = (0..<20).map { record(29_000_000 + $0) }
        let whole = HistorySegment.header + all.flatMap(HistorySegment.encode)
        for length in [0, 1, 7, 8, 9, 300, 312, 313, whole.count - 1] {
            let (records, damaged) = HistorySegment.decode(Array(whole.prefix(length)))
            #expect(records == Array(all.prefix(max(length - 8, 0) / 304)))
            #expect(damaged == (length > 0 && length < 8 ? 1 : 0))
        }
        for _ in 0..<200 {
            var bytes = whole
            let place = Int.random(in: 0..<bytes.count, using: &generator)
            bytes[place] ^= 1 << UInt8.random(in: 0..<8, using: &generator)
            let (records, damaged) = HistorySegment.decode(bytes)
            #expect(records.count == (place < 8 ? 0 : 19) && damaged == 1, "SEED=\(testSeed)")
            #expect(records.allSatisfy(all.contains))
        }
    }

    @Test func `the history is exported as a trace for the backtest`() throws {
        var minutes = (0..<3).map { record(monday.minute + $0, players: Double(100 * ($0 + 1))) }
        minutes[1].metrics[.players] = .missing
        let csv = minutes.csv
        #expect(csv.hasPrefix("time,players,cpu,"))
        let trace = try Trace(file: Array(csv.utf8))
        #expect(trace.samples.map(\.value) == [100, 300])
        #expect(trace.samples.map(\.at) == [monday, monday + .seconds(120)])
    }

    @Test(.tier(.check))
    func `five weeks of minutes are kept, in a few megabytes`() throws {
        var table = DemandHistory()
        var metrics = PeriodMetrics()
        metrics[.players] = 1_234
        let weeks = Int64(36 * 1_440)
        for minute in monday.minute...monday.minute + weeks {
            table.add(metrics, of: minute)
            table.add(record(minute, players: 1_234))
        }
        #expect(table.minutes.count == 35 * 1_440 + 1, "the oldest go, a day at once")
        let trace = try Trace(file: Array(table.csv.utf8))
        #expect(trace.samples.last?.at == monday + .seconds(60 * weeks))
        #expect(trace.samples.last?.value == 1_234)
        #expect(MemoryLayout<DemandHistory.Minute>.stride * Int(weeks) < 5 << 20)
    }
}

@Suite struct HistoryStoreTests {
    /// A temporary directory that is deleted with this object.
    private final class Folder {
        let path: String

        init() {
            var template = Array("/tmp/hokmd-history-XXXXXX".utf8CString)
            path = mkdtemp(&template).map { String(cString: $0) } ?? ""
        }

        var files: [String] {
            guard let stream = opendir(path) else { return [] }
            defer { closedir(stream) }
            var names: [String] = []
            while let entry = readdir(stream) {
                let name = withUnsafePointer(to: &entry.pointee.d_name) {
                    $0.withMemoryRebound(to: CChar.self, capacity: 256) { String(cString: $0) }
                }
                if !name.hasPrefix(".") { names.append(name) }
            }
            return names.sorted()
        }

        deinit {
            for file in files { unlink("\(path)/\(file)") }
            rmdir(path)
        }
    }

    private func record(_ minute: Int64, players: Double = 100) -> MinuteRecord {
        var metrics = ClusterMetrics(ready: 2)
        metrics[.players] = MetricSummary([players], expected: 1)
        return MinuteRecord(minute: minute, metrics: metrics)
    }

    @Test func `a restart finds all minutes, over the days`() throws {
        let folder = Folder()
        let store = HistoryStore(directory: folder.path)
        let minutes = (0..<30).map { record(monday.minute - 15 + $0) }
        for minute in minutes { try store.append(minute) }
        #expect(folder.files == ["minutes-2027-02-28", "minutes-2027-03-01"])
        let contents = HistoryStore(directory: folder.path).load(upTo: monday + .seconds(3600))
        #expect(contents.minutes == minutes && contents.faults == [])
        #expect(
            store.load(upTo: monday).minutes == Array(minutes.prefix(16)), "not what is to come")
    }

    @Test func `a torn tail is written over, and damage is reported`() throws {
        let folder = Folder()
        let store = HistoryStore(directory: folder.path)
        for offset in 0..<3 { try store.append(record(monday.minute + Int64(offset))) }
        let path = "\(folder.path)/minutes-2027-03-01"
        #expect(truncate(path, off_t(8 + 2 * 304 + 100)) == 0)
        try store.append(record(monday.minute + 3))
        let now = monday + .seconds(3600)
        #expect(store.load(upTo: now).minutes.map { $0.minute - monday.minute } == [0, 1, 3])
        let file = try #require(fopen(path, "r+"))
        fseek(file, 8 + 304 + 50, SEEK_SET)
        fputc(77, file)
        fclose(file)
        let contents = store.load(upTo: now)
        #expect(contents.minutes.count == 2)
        #expect(contents.faults.map(\.reason) == ["1 minutes are damaged"])
        #expect(truncate(path, 3) == 0)
        #expect(store.load(upTo: now).faults.count == 1)
        try store.append(record(monday.minute + 4))
        #expect(store.load(upTo: now).minutes.count == 1)
    }

    @Test func `of a minute that comes twice the later counts`() throws {
        let folder = Folder()
        let store = HistoryStore(directory: folder.path)
        for players in [100.0, 200] { try store.append(record(monday.minute, players: players)) }
        let minutes = store.load(upTo: monday).minutes
        #expect(minutes.map { $0.metrics[.players].sum } == [200])
    }

    @Test func `days over five weeks old are deleted, and a day's file has a size limit`() throws {
        let folder = Folder()
        var store = HistoryStore(directory: folder.path)
        store.files.readEarliestTime = { monday + .seconds(40 * 86_400) }
        for day in 0..<40 { try store.append(record(monday.minute + Int64(day) * 1440)) }
        #expect(folder.files.count == 37)
        let path = "\(folder.path)/minutes-2027-04-09"
        #expect(truncate(path, off_t(HistorySegment.layout.bytesMax)) == 0)
        #expect(throws: HistoryStore.Fault.self) {
            try store.append(record(monday.minute + 39 * 1440 + 1))
        }
    }

    @Test func `an unusable directory is reported, and does no harm`() {
        let store = HistoryStore(directory: "/dev/null/history")
        #expect(store.load(upTo: monday).minutes == [])
        #expect(throws: HistoryStore.Fault.self) { try store.append(record(monday.minute)) }
    }

    @Test func `what was learned from the disk is what was learned live`() throws {
        let policy = try ScalingPolicy(
            Array(
                """
                apiVersion: hokmd/v1
                kind: ScalingPolicy
                policy: predictive
                capacity: {playersPerInstance: 50, startTime: 5s}
                policies:
                  predictive: {forecast: {metric: players, speaksAfter: 10m}, lead: {out: start+60s, in: 5m}, fallback: {fixed: 2}}
                """.utf8
            ).span, file: "p", zone: { _ in nil })
        var machine = ScalerMachine(policy, at: monday + .seconds(3600))
        machine.learn((0..<60).map { record(monday.minute + $0) })
        var fixture = ScalerFixture(policy)
        fixture.machine = machine
        fixture.now = monday + .seconds(3600)
        fixture.players = 100
        fixture.run(5)
        let decision = try #require(fixture.machine.report.decisions.last)
        #expect(decision.input.forecast != nil && decision.input.forecast?.unusableReason == nil)
    }
}
