import Core
import Gateway
import Gossip
import Link
import Policy
import TestSupport
import Testing

@testable import Admin
@testable import Monitoring
@testable import NodeAdmin
@testable import Rooms
@testable import Scaler
@testable import hokmd

/// Alerts and dashboards speak of metrics that there are.
@Suite struct MonitoringTests {
    private static let folder =
        Checkout.root
        + "/packaging/monitoring/"

    /// What a node that has a scaler shows of it.
    private static let scaler =
        ScalerStatus.families(
            of: ScalerReport(
                isActing: true, acting: "s1", mode: .act, target: 2, instances: [], decisions: [],
                raisedAlarms: [
                    RaisedAlarm(alarm: .scalerLaunchesFail, since: Moment(seconds: 0), text: "")
                ], counters: Counts()), loads: 1, refusals: 0)
        + Collectors.scaler(metrics)

    private static var metrics: ScalerMetrics {
        var metrics = ScalerMetrics(seatsPerServer: 1)
        metrics.cost = .init(currency: "EUR", today: 1, forecast: 2, budget: 3, revenuePerMatch: 4)
        return metrics
    }

    private static let traffic = TrafficTotals(
        received: 1, sent: 2, disk: .init("read_bytes: 3\nwrite_bytes: 4"))

    /// Names as they stand in an expression, without what a histogram puts behind.
    private func names(in file: String) throws -> Set<String> {
        let bytes = try #require(AuditFiles.read(Self.folder + file))
        let words = String(decoding: bytes, as: UTF8.self).split {
            !($0.isASCII && ($0.isLetter || $0.isNumber || $0 == "_"))
        }
        return Set(
            words.filter { $0.hasPrefix("hokmd_") || $0.hasPrefix("process_") }.map { word in
                word.hasSuffix("_bucket") ? String(word.dropLast(7)) : String(word)
            })
    }

    @Test(arguments: ["alerts.yml", "alerts_test.yml", "grafana-dashboard.json"])
    func `every metric that is named is measured`(file: String) async throws {
        let registry = MetricsRegistry()
        NodeMetrics(registry).certificateExpires(at: 1)
        registry.collect {
            Collectors.gateway([GatewayCounters()], connections: 0)
                + Collectors.rooms(RoomsTotals(capacity: 1))
                + Counts().families(of: .gossip) + Sample.status.families(roomsLostToday: 0)
                + ProcessMetrics.current.families + Self.scaler + Self.traffic.families
        }
        registry.collect { Machine().families }
        let folder = try TemporaryFolder()
        let log = try AuditLog(path: "\(folder.path)/audit.log", node: "s1", log: quiet)
        registry.collect { log.families() }
        let own = await registry.families()
        await log.close()
        let page = Exposition.joined(
            [
                own, ClusterMetricsPage.labelled(own, node: "a"),
                ClusterMetricsPage.labelled(own, node: "b"),
            ]
            .map(Exposition.text))
        let measured = try ExpositionParser(String(decoding: page, as: UTF8.self)).families.keys
        let named = try names(in: file)
        #expect(named.count > 10)
        #expect(named.subtracting(measured).isSubset(of: ["hokmd_node_up", "hokmd_node_"]))
    }

    @Test func `nothing is counted in two places`() async throws {
        let registry = MetricsRegistry()
        _ = NodeMetrics(registry)
        let text = String(decoding: Exposition.text(of: await registry.families()), as: UTF8.self)
        let counted = try ExpositionParser(text).families.keys
        let collected =
            Collectors.gateway([GatewayCounters()], connections: 0)
            + Collectors.rooms(RoomsTotals(capacity: 1)) + Counts().families(of: .gossip)
            + Sample.status.families(roomsLostToday: 0) + ProcessMetrics.current.families
            + Self.scaler
        let names = collected.map(\.name)
        #expect(Set(names).count == names.count)
        #expect(Set(names).isDisjoint(with: counted))
    }

    @Test func `without a certificate there is no expiry metric`() async {
        let registry = MetricsRegistry()
        _ = NodeMetrics(registry)
        let text = String(decoding: Exposition.text(of: await registry.families()), as: UTF8.self)
        #expect(!text.contains("certificate") && text.contains("hokmd_commit_seconds_count 0\n"))
    }
}

/// The alert rules report every alarm.
@Suite struct AlertRuleTests {
    private static let root =
        Checkout.root

    private func lines(of file: String) throws -> [Substring] {
        let bytes = try #require(AuditFiles.read("\(Self.root)/\(file)"))
        return String(decoding: bytes, as: UTF8.self).split(separator: "\n")
    }
}
