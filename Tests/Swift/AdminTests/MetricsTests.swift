import Gateway
import Gossip
import Testing

@testable import Admin
@testable import Monitoring
@testable import NodeAdmin
@testable import Rooms
@testable import hokmd

@Suite struct MetricsTests {
    private func text(_ registry: MetricsRegistry) async -> String {
        String(decoding: Exposition.text(of: await registry.families()), as: UTF8.self)
    }

    @Test func `what is counted is shown in the text format`() async throws {
        let registry = MetricsRegistry()
        registry.collect {
            [
                MetricFamily("hokmd_moves_total", .counter, "Moves.", 3),
                MetricFamily(
                    "hokmd_links_total", .counter, "Links.", by: "peer",
                    [("a\"\\\nb", 2), ("s1", 1)]),
                MetricFamily("hokmd_load", .gauge, "Load\\ of\nnow.", 0.25),
            ]
        }
        #expect(
            await text(registry)
                == """
                # HELP hokmd_links_total Links.
                # TYPE hokmd_links_total counter
                hokmd_links_total{peer="a\\"\\\\\\nb"} 2
                hokmd_links_total{peer="s1"} 1
                # HELP hokmd_load Load\\\\ of\\nnow.
                # TYPE hokmd_load gauge
                hokmd_load 0.25
                # HELP hokmd_metrics_dropped_total Series that were dropped because of a limit or a conflicting metric type.
                # TYPE hokmd_metrics_dropped_total counter
                hokmd_metrics_dropped_total 0
                # HELP hokmd_moves_total Moves.
                # TYPE hokmd_moves_total counter
                hokmd_moves_total 3

                """)
    }

    @Test func `a histogram's buckets are cumulative, its bounds inclusive`() async throws {
        let registry = MetricsRegistry()
        let histogram = HistogramCell(bounds: [0.125, 1])
        registry.collect { [histogram.family("hokmd_commit_seconds", "Commits.")] }
        for value in [0.0625, 0.125, 0.5, 1, 7, .nan] { histogram.record(value) }
        histogram.record(.microseconds(62_500))
        let parsed = try ExpositionParser(await text(registry))
        let samples = try #require(parsed.families["hokmd_commit_seconds"]).samples
        #expect(samples.map(\.value) == [3, 5, 6, 8.75, 6])
        #expect(samples.compactMap { $0.labels["le"] } == ["0.125", "1", "+Inf"])
    }

    @Test func `a collector is asked each time, and families of one name stand together`()
        async throws
    {
        let registry = MetricsRegistry()
        let calls = CounterCell()
        for loop in ["0", "1"] {
            registry.collect {
                calls.add()
                return [
                    MetricFamily(
                        "loop_total", .counter, "L.", by: "loop", [(loop, Double(calls.value))])
                ]
            }
        }
        let parsed = try ExpositionParser(await text(registry))
        #expect(parsed.families["loop_total"]?.samples.map(\.value) == [1, 2])
        _ = await text(registry)
        #expect(calls.value == 4)
    }

    @Test func `many threads lose nothing`() async {
        let histogram = HistogramCell()
        let gauge = GaugeCell()
        let counter = CounterCell()
        await withTaskGroup(of: Void.self) { group in
            for _ in 0..<8 {
                group.addTask {
                    for _ in 0..<1_000 {
                        histogram.record(0.25)
                        gauge.add(1)
                        counter.add()
                    }
                }
            }
        }
        #expect(counter.value == 8_000 && gauge.value == 8_000)
        #expect(
            histogram.family("t_seconds", "T.").samples.suffix(2).map(\.value) == [2_000, 8_000])
    }

    @Test func `every part's counters have names after the conventions`() async throws {
        let registry = MetricsRegistry()
        registry.collect {
            Collectors.gateway([GatewayCounters(), GatewayCounters()], connections: 3)
                + Collectors.rooms(RoomsTotals(unreplicatedRooms: 3, pausedRooms: 4, capacity: 5))
                + Counts().families(of: .gossip) + Sample.status.families(roomsLostToday: 0)
                + ProcessMetrics.current.families
        }
        let parsed = try ExpositionParser(await text(registry))
        for name in parsed.families.keys {
            #expect(name.hasPrefix("hokmd_") || name.hasPrefix("process_"), "\(name)")
        }
        let refusals = try #require(parsed.families["hokmd_gateway_refusals_total"]).samples
        #expect(
            refusals.compactMap { $0.labels["reason"] }
                == Counter.allCases.compactMap(\.row.refusalReason))
        #expect(refusals.count == 23)
        // A node tells of its own rooms, so that an alert names the right one; the cluster has others.
        #expect(parsed.families["hokmd_rooms_unreplicated"]?.samples.map(\.value) == [3])
        #expect(parsed.families["hokmd_rooms_paused"]?.samples.map(\.value) == [4])
        #expect(parsed.families["hokmd_members"]?.samples.map(\.value) == [2, 1, 0, 0])
        #expect(parsed.families["process_resident_memory_bytes"]?.samples.first?.value ?? 0 > 1e6)
        #expect(parsed.families["process_open_fds"]?.samples.first?.value ?? 0 > 2)
    }

    @Test(arguments: [
        "a_total 1", "# TYPE a counter\na 1\n", "# HELP a_total A.\n# TYPE a_total counter\n",
        "# HELP a_total A.\n# TYPE a_total gauge\na_total 1\n",
        "# HELP a A.\n# TYPE a counter\na 1\n", "# HELP a A.\n# TYPE a gauge\na 1\na 1\n",
        "# HELP a A.\n# TYPE a gauge\na{x=\"1\" 1\n", "# HELP a A.\n# TYPE a gauge\na one\n",
        "# HELP a A.\n# TYPE a gauge\nb 1\n", "# HELP a A.\n# TYPE a gauge\na{x=\"\\q\"} 1\n",
        "# HELP a A.\n# TYPE a histogram\na_bucket{le=\"1\"} 1\na_sum 1\na_count 1\n",
        "# HELP a A.\n# TYPE a histogram\na_bucket{le=\"1\"} 2\na_bucket{le=\"+Inf\"} 1\na_sum 1\na_count 1\n",
    ])
    func `the parser of these tests refuses invalid input`(text: String) {
        #expect(throws: ExpositionParser.Fault.self) { _ = try ExpositionParser(text) }
    }
}
