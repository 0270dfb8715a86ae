import Gateway
import JSON
import Link
import Testing

@testable import Admin
@testable import Monitoring
@testable import NodeAdmin
@testable import Rooms
@testable import hokmd

@Suite struct LiveHistoryTests {
    private func sample(players: Int, seats: Double = 100) -> PeriodMetrics {
        var sample = PeriodMetrics()
        for metric in [HistoryMetric.players, .playersMax] { sample[metric] = Double(players) }
        sample[.seats] = seats
        sample.counts[.matchesStarted] = 1
        sample.setLength(seconds: 1)
        return sample
    }

    private func read(_ history: LiveHistory) throws -> JSONValue {
        try JSONValue.parse(history.json(source: "s1", startedAt: 86_400).bytes)
    }

    @Test func `a short shortage stays visible, and a gap is not zero`() throws {
        var history = LiveHistory()
        #expect(try read(history)["players"] == [])
        history.add(sample(players: 10), uptime: .seconds(10))
        history.add(sample(players: 30, seats: 20), uptime: .seconds(14))
        history.add(sample(players: 0), uptime: .seconds(21))
        let json = try read(history)
        #expect(json["start"]?.string?.hasPrefix("1970-01-02T00:00:10") == true)
        #expect(json["players"] == [20, .null, 0] && json["players_max"] == [30, .null, 0])
        #expect(json["seats"] == [20, .null, 100] && json["cpu"] == [.null, .null, .null])
        #expect(json["totals"]?["matches_started"] == 3)
        #expect(json["totals"]?["short_minutes"]?.double == 0.02)
    }

    @Test func `only the last hour is kept, also after a long stall`() throws {
        var history = LiveHistory()
        for step in 0..<960 { history.add(sample(players: step), uptime: .seconds(step * 5)) }
        #expect(try read(history)["players"]?.array?.compactMap(\.int) == Array(240..<960))
        #expect(try read(history)["totals"]?["matches_started"] == 720)
        history.add(sample(players: 7), uptime: .seconds(35 * 86_400))
        #expect(try read(history)["players"]?.array?.compactMap(\.int) == [7])
        #expect(try read(history)["totals"]?["matches_started"] == 1)
    }

    @Test func `a node keeps little more than a day, whose answer fits into 256 KiB`() throws {
        var status = NodeReport.Status(connections: 1, cpuPermille: 333, memoryBytes: 3 << 30)
        status.metrics = ReportedMetrics(instance: 1, uptimeSeconds: 0)
        status.metrics?.network = .init(read: 1 << 30, written: 1 << 30)
        var history = LocalHistory()
        for minute in 0..<4_000 { history.recordOwn(status, nil, uptime: .seconds(minute * 60)) }
        let json = history.ownDay.json(
            HistoryMetric.ofNode, range: .day, source: "s1", now: 3_999 * 60)
        #expect(history.ownDay.steps.count <= 1_440 * 9 / 8 && json.bytes.count < 256 << 10)
        #expect(json["cpu"]?.array?.compactMap(\.double) == Array(repeating: 0.333, count: 1_440))
    }

    @Test func `the metrics of nodes add up as their table says`() {
        var cluster = PeriodMetrics()
        for cpu in [200, 600] {
            var node = PeriodMetrics(.init(connections: 5, cpuPermille: cpu, memoryBytes: 0))
            node[.cpuMax] = node[.cpu]
            cluster.add(node: node)
        }
        #expect(cluster[.connections] == 10 && cluster[.cpu] == 0.4 && cluster[.cpuMax] == 0.6)
    }

    @Test func `today's counts begin again at midnight`() {
        var activity = RecentActivity()
        for second in 86_397...86_401 {
            activity.add(Counts([.matchesLost: 1]), uptime: .seconds(second), at: second)
        }
        #expect(activity.today.matchesEnded == 2)
    }

    @Test func `rates and the longest pause cover ten seconds`() {
        var (window, metrics) = (MetricsWindow(), ReportedMetrics(instance: 1, uptimeSeconds: 0))
        for second in 0...12 {
            window.add(
                TrafficTotals(received: Double(second * 100), sent: second == 0 ? 0 : 5_000),
                pause: .seconds(second == 1 ? 2 : 0), uptime: .seconds(second), to: &metrics)
            guard second == 10 else { continue }
            #expect(metrics.network?.written == 500 && metrics.longestPauseSeconds == 2)
        }
        #expect(metrics.network == .init(read: 100, written: 0) && metrics.disk == nil)
        #expect(metrics.longestPauseSeconds == 0)
    }

    @Test func `a stay is counted in its bucket of the metric`() {
        let counters = GatewayCounters()
        counters.count(stay: .seconds(45))
        let family = Collectors.gateway([counters], connections: 0).first { $0.kind == .histogram }
        #expect(
            family?.samples.first { $0.value == 1 }?.labels == [MetricFamily.Label("le", "60")])
    }
}
