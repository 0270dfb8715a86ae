import Core
import Gossip
import Testing

@testable import Link

@Suite struct ReportedMetricsTests {
    private static var report: NodeReport {
        var metrics = ReportedMetrics(
            instance: 7, uptimeSeconds: 300,
            totals: Counts([.matchesStarted: 5, .matchesAbandoned: 2], stays: [0, 3]))
        (metrics.commitP99Seconds, metrics.longestPauseSeconds) = (0.012, 0.3)
        (metrics.spectators, metrics.pausedPlayers, metrics.connectionsMax) = (4, 8, 100)
        metrics.network = ReportedMetrics.Traffic(read: 24, written: 81)
        var cluster = ScalerMetrics(seatsPerServer: 150)
        (cluster.wanted, cluster.starting, cluster.min, cluster.max) = (13, 1, 2, 20)
        (cluster.shortSeconds, cluster.today) = (60, Counts([.matchesCompleted: 9]))
        cluster.cost = .init(currency: "EUR", today: 14.35, budget: 32, revenuePerMatch: 0.0065)
        cluster.override = .init(policy: "p", by: "ops", since: 1_000, until: nil)
        return NodeReport(
            node: "a", instance: 7, values: [:],
            status: .init(connections: 1, memoryBytes: 2, metrics: metrics, cluster: cluster))
    }

    /// The bytes of `report` before the supplement.
    private static let head: [UInt8] = [1, 97, 7, 0, 0, 0, 0, 0, 0, 0, 0, 1, 0, 2, 0, 0]
    private static let ofNode: [UInt8] = [
        7, 0, 0, 0, 0, 0, 0, 0, 172, 2, 3, 5, 0, 2, 2, 0, 3, 225, 93, 225, 167, 18, 4, 8, 100, 1,
        24, 81, 0,
    ]
    private static let ofCluster: [UInt8] = [
        150, 1, 13, 1, 2, 20, 60, 2, 0, 9, 0, 1, 3, 69, 85, 82, 177, 237, 235, 6, 0, 129, 144, 161,
        15, 229, 50, 1, 1, 112, 3, 111, 112, 115, 232, 7, 0,
    ]

    private static func golden(
        storage: [UInt8] = [], steering: [UInt8] = [3, 97, 99, 116, 0, 0, 0], author: [UInt8] = [],
        adding extra: [UInt8] = []
    ) -> [UInt8] {
        func sized(_ bytes: [UInt8]) -> [UInt8] {
            [UInt8(bytes.count + extra.count)] + bytes + extra
        }
        return head
            + sized([0, 0] + sized(ofNode + storage) + sized(ofCluster + steering) + author)
    }

    @Test func `the metrics are part of the supplement, in a fixed format`() throws {
        let golden = Self.golden()
        #expect(Self.report.encode() == golden)
        #expect(try NodeReport(decoding: golden.span.bytes) == Self.report)
    }

    @Test func `fields and counts of a newer version are skipped`() throws {
        let newer = Self.golden(
            storage: [0, 0, 7, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1, 1, 100, 2, 1, 115, 1, 116],
            steering: [3, 97, 99, 116, 1, 112, 1, 114, 1, 115, 3, 1, 101, 1, 1, 98, 4],
            author: [0, 5, 0, 0, 0, 0, 0, 0, 0, 1], adding: [9, 9])
        var report = Self.report
        report.status.cluster?.lastError = "e"
        report.status.cluster?.balancersWanted = 3
        report.status.cluster?.booting = [.init(name: "b", seconds: 4)]
        report.status.cluster?.steering = .init(
            mode: "act", fallback: .init(policy: "p", reason: "r"))
        report.status.cluster?.steering.seatsReason = "s"
        report.status.metrics?.machine = 7
        report.status.metrics?.database = .init(address: "d")
        report.status.metrics?.database?.hasTLS = true
        report.status.metrics?.advice = .init(summary: "s", todo: "t")
        let encoded = report.encode()
        #expect(try NodeReport(decoding: encoded.span.bytes) == report)
        #expect(try NodeReport(decoding: newer.span.bytes) == report)
        let bytes: [UInt8] = [40] + Array(repeating: 1, count: 40) + [1, 6]
        var reader = WireReader(bytes.span.bytes)
        let counts = try Counts(from: &reader)
        #expect(counts[.returnedWithinWeek] == 1 && counts.stays[0] == 6)
    }

    @Test func `the metrics of a store follow the others`() throws {
        var report = Self.report
        report.status.metrics?.awaitedServers = [NodeID(rawValue: 5)]
        report.status.metrics?.store = .init(
            rooms: 9, orphans: 2, bytes: 100, writeP99Seconds: 1e-5)
        let golden = Self.golden(storage: [1, 5, 0, 0, 0, 0, 0, 0, 0, 1, 9, 2, 100, 11])
        #expect(report.encode() == golden)
        #expect(try NodeReport(decoding: golden.span.bytes) == report)
    }

    @Test func `a damaged report is refused, or survives another encoding`() throws {
        var generator = SplitMix64(seed: frameSeed)
        var accepted = 0
        for _ in 0..<2_000 {
            var bytes = Self.golden()
            for _ in 0..<2 {
                let index = Int.random(in: bytes.indices, using: &generator)
                bytes[index] = .random(in: 0...255, using: &generator)
            }
            guard let report = try? NodeReport(decoding: bytes.span.bytes) else { continue }
            accepted += 1
            let again = report.encode()
            #expect(try NodeReport(decoding: again.span.bytes) == report, "SEED=\(frameSeed)")
        }
        #expect((100..<2_000).contains(accepted), "SEED=\(frameSeed)")
    }

    @Test(arguments: [-1, Double.nan, .infinity, 1e300])
    func `a wrong measurement does not make the report unreadable`(value: Double) throws {
        var report = Self.report
        report.status.cluster?.cost?.today = value
        report.status.cluster?.override?.until = .max
        report.status.metrics?.network = .init(read: -1, written: .max)
        let bytes = report.encode()
        #expect(try NodeReport(decoding: bytes.span.bytes).status.cluster?.cost?.budget == 32)
    }

    @Test func `the meter counts each event once through repeats, delays and restarts`() {
        var meter = ActivityMeter()
        func increase(_ node: String, instance: UInt64, up: Int, total: Int, at: Int) -> Int {
            let metrics = ReportedMetrics(
                instance: instance, uptimeSeconds: up, totals: Counts([.visitors: total]))
            return meter.increase(metrics, of: NodeID(name: node), at: .seconds(at))[.visitors]
        }
        #expect(increase("old", instance: 1, up: 900, total: 50, at: 0) == 0)
        #expect(increase("old", instance: 1, up: 902, total: 53, at: 2) == 3)
        #expect(increase("old", instance: 1, up: 901, total: 51, at: 3) == 0)
        #expect(increase("old", instance: 1, up: 904, total: 54, at: 4) == 1)
        #expect(increase("new", instance: 1, up: 2, total: 6, at: 5) == 6)
        // The node is down, and its last report is read again.
        #expect(increase("old", instance: 1, up: 904, total: 54, at: 9) == 0)
        #expect(increase("old", instance: 2, up: 3, total: 2, at: 10) == 2)
        #expect(increase("old", instance: 1, up: 904, total: 54, at: 11) == 0)
        // A newer instance number without a restart.
        #expect(increase("old", instance: 3, up: 5, total: 3, at: 12) == 1)
    }

    @Test func `the median stay is interpolated within its bucket`() {
        #expect(Counts().medianStaySeconds == nil)
        #expect(Counts(stays: [1, 0, 2, 1]).medianStaySeconds == 180)
        #expect(Counts(stays: [0, 0, 0, 0, 0, 0, 0, 0, 5]).medianStaySeconds == 7_200)
    }

    @Test func `only old reports of former members are removed`() {
        let (reports, gone, member) = (ReportStore(), NodeID(name: "a"), NodeID(name: "b"))
        for node in [gone, member] {
            reports.store(
                .init(players: 1, capacity: 2, statuses: [node: Self.report.status]), of: node)
        }
        reports.removeAll(olderThan: .seconds(3_600), except: [member])
        #expect(reports.status(of: gone) != nil)
        reports.removeAll(olderThan: .zero, except: [member])
        #expect(reports.status(of: gone) == nil && reports.load(of: gone) == nil)
        #expect(reports.status(of: member) != nil && reports.load(of: member) != nil)
    }
}
