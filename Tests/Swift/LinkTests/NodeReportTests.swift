import Core
import Gossip
import Testing

@testable import Link

@Suite struct NodeReportTests {
    private let report = NodeReport(
        node: "auto-1", instance: 1_764_000_000_000_000,
        values: [0: 0.25, 5: 120, 13: 1e9],
        status: NodeReport.Status(
            connections: 120, cpuPermille: 250, memoryBytes: 24 << 20,
            alarms: [
                AlarmDigest(name: "one", isCritical: true, text: "first", ageSeconds: 3_600),
                AlarmDigest(name: "two", isCritical: false, text: "second"),
            ]))

    @Test func `reports, scaler messages and weights survive encoding`() throws {
        #expect(try NodeReport(decoding: report.encode().span.bytes) == report)
        let message = ScalerMessage(scaler: NodeID(name: "s1"), bytes: Array("{}".utf8))
        #expect(try ScalerMessage(decoding: message.encode().span.bytes) == message)
        for weight in [0, 1, ServerWeight.max] as [UInt32] {
            let bytes = ServerWeight.encode(weight)
            #expect(try ServerWeight.decode(bytes.span.bytes) == weight)
        }
    }

    @Test func `what a newer node adds at the end is skipped, and what is cut is refused`() throws {
        let bytes = report.encode()
        let longer = bytes + [1, 2, 3]
        #expect(try NodeReport(decoding: longer.span.bytes) == report)
        for count in bytes.indices {
            let cut = Array(bytes.prefix(count))
            #expect(throws: WireError.self) { try NodeReport(decoding: cut.span.bytes) }
        }
    }

    @Test func `what no node writes is refused`() {
        func refused(_ write: (inout WireWriter) -> Void) -> Bool {
            var writer = WireWriter()
            write(&writer)
            let bytes = writer.bytes
            return (try? NodeReport(decoding: bytes.span.bytes)) == nil
        }
        func entry(_ writer: inout WireWriter, _ number: UInt8, _ value: Double) {
            writer.byte(number)
            writer.fixed(value.bitPattern)
        }
        func head(_ writer: inout WireWriter, _ name: String, _ count: Int) {
            writer.text(name)
            writer.fixed(UInt64(1))
            writer.count(count)
        }
        #expect(
            !refused {
                head(&$0, "a", 0)
                // An empty status, and its supplement.
                $0.raw([0, 0, 0, 0, 0, 4, 0, 0, 0, 0])
            })
        #expect(refused { head(&$0, "", 0) })
        #expect(refused { head(&$0, String(repeating: "a", count: 64), 0) })
        #expect(refused { head(&$0, "a", 65) })
        #expect(
            refused {
                head(&$0, "a", 2)
                entry(&$0, 7, 1)
                entry(&$0, 7, 2)
            })
        #expect(
            refused {
                head(&$0, "a", 1)
                entry(&$0, 7, .infinity)
            })
        let heavy = [UInt8]([0xE9, 0x07])
        #expect(throws: WireError.self) { try ServerWeight.decode(heavy.span.bytes) }
    }

    @Test func `a server's load carries its own status and that of other nodes`() throws {
        let (own, balancer) = (NodeID(name: "s1"), NodeID(name: "b1"))
        let load = NodeReport.Load(
            players: 7, capacity: 100, pausedRooms: 2, queue: 3,
            statuses: [
                own: report.status,
                balancer: NodeReport.Status(connections: 900, memoryBytes: 30 << 20),
            ])
        #expect(try NodeReport.Load(decoding: load.encode().span.bytes) == load)
        let reports = ReportStore()
        reports.store(load, of: own)
        #expect(reports.status(of: balancer)?.connections == 900)
        #expect(reports.status(of: NodeID(name: "b2")) == nil)
    }

    @Test func `the policy of the scaler that acts comes with its digest`() throws {
        var policy = PolicyDigest(
            name: "predictive", file: "/etc/hokmd/policy.yaml", milliseconds: 1_764_000_000_000,
            refusal: "policy.yaml:4:18: unknown key 'mux'")
        policy.node = "m2"
        var (scaling, metrics) = (report, ReportedMetrics(instance: 1, uptimeSeconds: 2))
        metrics.downSeconds = 0
        scaling.status.metrics = metrics
        scaling.status.scaler = ScalerDigest(
            instances: 2, decision: nil, action: nil, policy: policy)
        #expect(try NodeReport(decoding: scaling.encode().span.bytes) == scaling)
        let node = NodeID(name: "s1")
        let load = NodeReport.Load(players: 7, capacity: 100, statuses: [node: scaling.status])
        #expect(try NodeReport.Load(decoding: load.encode().span.bytes) == load)
    }

    @Test func `a server of no weight is the last that is chosen`() {
        let full = NodeReport.Load(players: 99, capacity: 100)
        let shunned = NodeReport.Load(players: 0, capacity: 100, weight: 0)
        #expect(shunned.fill > full.fill)
        #expect(NodeReport.Load(players: 10, capacity: 100, weight: 2).fill == 0.05)
    }

    @Test func `a load that is too old is not the present one`() {
        let reports = ReportStore()
        let node = NodeID(name: "s1")
        #expect(reports.load(of: node, within: .seconds(3_600)) == nil)
        reports.store(NodeReport.Load(players: 1, capacity: 2), of: node)
        #expect(reports.load(of: node, within: .seconds(3_600))?.players == 1)
        #expect(reports.load(of: node, within: .nanoseconds(-1)) == nil)
        #expect(reports.load(of: node)?.players == 1)
    }
}
