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
    private func sample(players: Int, seats: Int = 100) -> LiveHistory.Sample {
        var sample = LiveHistory.Sample()
        (sample.players, sample.seats) = (players, seats)
        sample.activity[.matchesStarted] = 1
        return sample
    }

    private func read(_ history: LiveHistory) throws -> JSONValue {
        try JSONValue.parse(history.json(source: "s1", startedAt: 86_400))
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
        #expect(json["totals"]?["short_minutes"]?.double == 0.1)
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

    @Test func `a node's day fits into 80 KB, and its answer into 256 KiB`() throws {
        var node = Sample.status.nodes[0]
        (node.cpu, node.memoryBytes) = (1 / 3, 3 << 30)
        (node.networkIn, node.networkOut) = (1 << 30, 1 << 30)
        var history = NodeHistory()
        for minute in 0..<2_000 { history.add(node, uptime: .seconds(minute * 60)) }
        let bytes = history.json(isLive: false, source: "s1", startedAt: 0)
        #expect(history.day.byteCount <= 80_000 && bytes.count < 256 << 10)
        let cpu = try JSONValue.parse(bytes)["cpu"]?.array?.compactMap(\.double)
        #expect(cpu == Array(repeating: 0.333, count: 1_440))
    }

    @Test func `today's counts begin again at midnight`() {
        var activity = RecentActivity()
        for second in 86_397...86_401 {
            activity.add(ActivityCounts([.matchesLost: 1]), uptime: .seconds(second), at: second)
        }
        #expect(activity.today.matchesEnded == 2)
    }

    @Test func `rates and the longest pause cover ten seconds`() {
        var (window, figures) = (FiguresWindow(), NodeFigures(instance: 1, uptimeSeconds: 0))
        for second in 0...12 {
            window.add(
                TrafficTotals(received: Double(second * 100), sent: second == 0 ? 0 : 5_000),
                pause: .seconds(second == 1 ? 2 : 0), uptime: .seconds(second), to: &figures)
            guard second == 10 else { continue }
            #expect(figures.network?.written == 500 && figures.longestPauseSeconds == 2)
        }
        #expect(figures.network == .init(read: 100, written: 0) && figures.disk == nil)
        #expect(figures.longestPauseSeconds == 0)
    }

    @Test func `gateways and reports have the same buckets for stays`() {
        #expect(StayHistogram.boundsSeconds.map { Double($0) } == ActivityCounts.stayBounds)
        let counters = GatewayCounters()
        counters.count(stay: .seconds(45))
        let family = UsageCollectors.players([counters]).first { $0.kind == .histogram }
        #expect(
            family?.samples.first { $0.value == 1 }?.labels == [MetricFamily.Label("le", "60")])
    }

    @Test func `the metric of lost rooms has all that the dashboard counts`() {
        var totals = RoomsTotals(capacity: 1)
        (totals.counters.roomsVanished, totals.counters.roomsWithStaleCopies) = (2, 3)
        let family = Collectors.rooms(totals).first { $0.name == "hokmd_rooms_lost_total" }
        #expect(family?.samples.map(\.value) == [5])
        #expect(ActivityCounts(rooms: totals.counters, gateway: nil)[.roomsLost] == 5)
    }
}
