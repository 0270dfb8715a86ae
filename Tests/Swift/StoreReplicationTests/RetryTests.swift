import ClusterModel
import Core
import MemoryStore
import Testing

@testable import StoreMessages
@testable import StoreReplication

@Suite struct RetryTests {
    /// A primary's `StoreMachine`, and a site that answers at once.
    private final class Stage {
        var now: Instant = 0
        /// When each request was made.
        var requests: [Instant] = []
        var outcome = DeliveryOutcome.failed(reason: "500", retryAfter: nil)
        private(set) var site = SiteStatus()
        private let disk = MemoryStorage()
        private var machine: StoreMachine
        private let view = View(
            number: 1, lineage: 1 << 40, servers: [], voters: Voters([]), store: StoreView())

        /// - Parameter result: makes the entries results with this `data`.
        init(entries: Int, result: String? = nil) {
            machine = StoreMachine(disk, events: [.alarm, .matchEnded], cluster: "hokm")
            run([])
            run(
                (0..<entries).map { number in
                    .post(
                        SiteEntry(
                            result == nil ? .alarm : .matchEnded, origin: "\(number)", time: 0,
                            data: Array((result ?? "{}").utf8)))
                })
            run([])
        }

        func resume() {
            machine.resumeDeliveries()
            run([])
        }

        private func run(_ commands: [StoreCommand], _ outcomes: [BatchProposal.Outcome] = []) {
            let base = disk.contents.state.position
            let position = StorePosition(
                lineage: view.lineage, view: 1, number: (base?.number ?? 0) + 1, stamp: 1)
            let proposal = BatchProposal(
                view: view, base: base, position: position, commands: commands, outcomes: outcomes,
                hasWebhook: true)
            let prepared = try! machine.prepare(proposal, now: now)
            if let batch = prepared.batch { try! disk.write([batch], keepsLog: false) }
            site = prepared.site
            guard !prepared.due.isEmpty else { return }
            requests += prepared.due.map { _ in now }
            run([], prepared.due.map { .init(key: $0.key, outcome: outcome) })
        }

        /// Steps grow with the time, so that days pass quickly.
        func wait(_ time: Duration) {
            let end = now + time
            while now < end {
                now = min(end, now + (now < 200_000 ? 50 : 300_000))
                run([])
            }
        }
    }

    @Test func theFirstRetryComesWithinSecondsAndTheLastAfterThreeDays() throws {
        let (stage, day) = (Stage(entries: 1), Duration.milliseconds(86_400_000))
        stage.wait(day * 5)
        #expect(stage.requests[0] == 0 && stage.requests[1] <= 5_000)
        let last = try #require(stage.requests.last) - Instant.origin
        #expect(last >= day * 3 && last <= day * 3 + .seconds(6 * 3_600))
        #expect(stage.site.lastFailure == "500")
    }

    @Test func aSiteThatIsDownGetsOneRequestASecondAndTheBacklogWhenItIsBack() {
        let stage = Stage(entries: 200)
        stage.wait(60_000)
        #expect(stage.requests.count <= RequestWindow.sizes.lowerBound + 60)
        #expect(stage.site.lastFailure != nil)
        (stage.requests, stage.outcome) = ([], .accepted)
        stage.wait(20_000)
        #expect(stage.requests.count == 200 && stage.site.lastFailure == nil)
    }

    @Test func retryAfterPausesAllRequests() {
        let stage = Stage(entries: 3)
        stage.outcome = .failed(reason: "429", retryAfter: 90_000)
        stage.wait(100_000)
        #expect(Set(stage.requests) == [0, stage.requests[3], stage.requests[3] + 90_000])
        stage.outcome = .accepted
        stage.resume()
        #expect(stage.requests.suffix(3) == [100_000, 100_000, 100_000])
    }

    @Test func entriesThatFailTogetherAreRetriedApart() {
        let stage = Stage(entries: 4)
        stage.outcome = .refused(reason: "404", retryAfter: 60_000)
        stage.wait(60_000)
        let retries = stage.requests.dropFirst(4)
        #expect(Set(retries).count > 1 && retries.allSatisfy { $0 >= 1_500 && $0 <= 2_000 })
    }

    @Test(arguments: [true, false])
    func onlyTheResultOfAPoolIsRetriedForEver(hasPool: Bool) throws {
        let stage = Stage(entries: 1, result: hasPool ? #"{"pool":"a"}"# : #"{"pool":null}"#)
        stage.wait(9 * 86_400_000)
        #expect(
            (try #require(stage.requests.last) - Instant.origin).wholeMilliseconds / 86_400_000
                == (hasPool ? 8 : 3))
    }

}
