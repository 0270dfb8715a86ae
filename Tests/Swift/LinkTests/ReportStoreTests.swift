import Link
import Synchronization
import Testing

@Suite struct ReportStoreTests {
    /// Regression: a scaler sent the report that it had received from one server to all servers,
    /// received it again, and so on forever.
    @Test func `the own report is distinguished from an equal one that arrived on a link`() {
        let reports = ReportStore()
        let messages = Mutex<[ReportStore.ScalerInput]>([])
        reports.onScalerInput { message in messages.withLock { $0.append(message) } }
        let own = NodeReport(
            node: "sc1", instance: 1, values: [0: 0.25],
            status: NodeReport.Status(connections: 0, cpuPermille: nil, memoryBytes: 1))
        reports.storeOwn(own)
        reports.sendToScaler(.report(own))
        #expect(messages.withLock { $0 } == [.ownReport(own), .report(own)])
        #expect(reports.own == own)
    }
}
