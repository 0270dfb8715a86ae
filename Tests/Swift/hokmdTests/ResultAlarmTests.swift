import Core
import Platform
import Testing

@testable import Admin
@testable import Monitoring
@testable import StoreMessages
@testable import StoreRuntime
@testable import hokmd

@Suite struct ResultAlarmTests {
    private var store = StoreTotals(folder: "/state", bytesMax: 1 << 20)

    private func alarms(waitedFor: Int = 0) -> [Alarm] {
        var tracker = AlarmTracker<Instant>()
        let causes = ResultCauses(name: "a1", store: store, waitedFor: .milliseconds(waitedFor)).all
        return tracker.update(causes, at: .origin)
    }

    @Test mutating func `the sender names the age of the oldest event, and the last failure`() {
        store.backlog = .init(count: 3, oldest: SystemClock.seconds - 7_200, isRetried: true)
        store.lastDeliveryFailure = "the site answered 500"
        #expect(alarms() == [])
        store.isSender = true
        #expect(
            alarms().map(\.summary) == [
                "The site has not accepted 3 events. The oldest has waited for 2h: the site answered 500."
            ])
        store.backlog?.isRetried = false
        #expect(alarms().first?.todo?.contains("hokmd webhooks resend") == true)
        store.backlog?.oldest = SystemClock.seconds
        #expect(alarms() == [])
    }

    @Test mutating func `each problem of the store has its alarm`() {
        #expect(alarms(waitedFor: 9_000) == [])
        (store.failure, store.isTooLarge) = (StoreFailure("full"), true)
        (store.discarded, store.discardedAt, store.busySince) = (
            "damaged", .now, .now - .seconds(2)
        )
        #expect(
            alarms(waitedFor: 10_000).map(\.name) == [
                "store_not_writable", "store_discarded", "disk_slow",
                "results_too_large", "results_waiting",
            ])
    }

    @Test mutating func `a store's problems name its folder, its node and the cause`() {
        store.failure = StoreFailure("the disk is full", kind: .full)
        store.slowWrite = .seconds(2)
        store.discarded = "a copy"
        store.discardedAt = .now
        let place = "The store in /state on a1"
        #expect(
            alarms().map(\.summary) == [
                "\(place) cannot be written: the disk is full.",
                "\(place) may be incomplete: a copy.",
                "\(place) takes 2000 ms for a write.",
            ])
        #expect(alarms().first?.todo?.hasPrefix("Free space") == true)
        store.discardedAt = .now - .seconds(600)
        #expect(alarms().count == 2)
    }

    @Test func `an alarm becomes one event when it is raised and one when it ends`() {
        var changes = AlarmChanges()
        func events(_ ages: [AlarmKind: Int], isSender: Bool = true) -> [String] {
            let all = ages.map { Alarm($0.rawValue, $0.severity, "", ageSeconds: $1) }
            return changes.update(
                .init(ofCluster: all, ofNode: [], elsewhere: []), isSender: isSender
            )
            .map { ($1 ? "+" : "-") + $0.name }
        }
        // Another sender has reported the older one, and has failed before the newer one.
        #expect(events([.noQuorum: 10, .nodeFailed: 1], isSender: false) == [])
        #expect(events([.noQuorum: 11, .nodeFailed: 2, .webhookFailing: 30]) == ["+node_failed"])
        #expect(events([.nodeFailed: 3]) == ["-no_quorum"])
        #expect(events([.nodeFailed: 4]) == [])
    }
}
