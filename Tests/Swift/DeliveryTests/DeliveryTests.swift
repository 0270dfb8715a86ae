import Core
import Game
import Gossip
import Link
import Testing

@testable import Delivery

/// A lone ledger, whose site the test plays.
struct DeliveryTests {
    private final class Stage {
        var now: Milliseconds = 1_800_000_000_000
        var ledger: LedgerMachine
        /// When each request was made.
        var requests: [Milliseconds] = []
        var outcome = DeliveryOutcome.failed(reason: "500", retryAfter: nil)
        private let start: Milliseconds

        /// - Parameter result: makes the entries results with this `data`.
        init(entries: Int, result: String? = nil) {
            start = now
            let node = NodeID(name: "a")
            ledger = LedgerMachine(
                node: node, storage: MemoryLedger(identity: 1), events: [.alarm], now: now)
            let view = View(number: 1, lineage: 1 << 40, servers: [], voters: Voters([]))
            let posts = (0..<entries).map { number in
                LedgerInput.post(
                    SiteEntry(
                        result == nil ? .alarm : .matchEnded, origin: "\(number)", time: 0,
                        data: Array((result ?? "").utf8)))
            }
            let peers = FrameBatch<LedgerFrame>(view: 1, frames: [.peers([])])
            run(
                [
                    .cluster(view, isKeeper: true), .linkUp(LinkID(1), server: node),
                    .received(peers, on: LinkID(1)),
                ] + posts)
        }

        func run(_ inputs: [LedgerInput]) {
            var answers: [LedgerInput] = []
            for case .deliver(let entry) in ledger.turn(inputs, now: now) {
                requests.append(now - start)
                answers.append(.delivered(key: entry.key, outcome))
            }
            if !answers.isEmpty { run(answers) }
        }

        func wait(_ time: Milliseconds) {
            let end = now + time
            while let next = ledger.nextDeadline, next <= end {
                now = max(now + 1, next)
                run([])
            }
            now = end
        }
    }

    @Test func theFirstRetryComesWithinSecondsAndTheLastAfterThreeDays() throws {
        let (stage, day) = (Stage(entries: 1), Milliseconds(86_400_000))
        stage.wait(5 * day)
        #expect(stage.requests[0] == 0 && stage.requests[1] <= 5_000)
        #expect((3 * day...3 * day + 3_600_000).contains(try #require(stage.requests.last)))
        #expect(stage.ledger.lastDeliveryFailure == "500")
    }

    @Test func aSiteThatIsDownGetsOneRequestASecondAndTheBacklogWhenItIsBack() {
        let stage = Stage(entries: 200)
        stage.wait(60_000)
        #expect(stage.requests.count <= Deliveries.inFlightMax + 60)
        #expect(stage.ledger.status.isRejected)
        (stage.requests, stage.outcome) = ([], .accepted)
        stage.wait(20_000)
        #expect(stage.requests.count == 200 && !stage.ledger.status.isRejected)
    }

    @Test func retryAfterPausesAllRequests() {
        let stage = Stage(entries: 3)
        stage.outcome = .failed(reason: "429", retryAfter: 90_000)
        stage.wait(100_000)
        #expect(Set(stage.requests) == [0, stage.requests[3], stage.requests[3] + 90_000])
        stage.outcome = .accepted
        stage.run([.resume])
        #expect(stage.requests.suffix(3) == [100_000, 100_000, 100_000])
    }

    @Test func entriesThatFailTogetherAreRetriedApart() {
        let stage = Stage(entries: 4)
        stage.outcome = .refused(reason: "404", retryAfter: 60_000)
        stage.wait(60_000)
        let retries = stage.requests.dropFirst(4)
        #expect(Set(retries).count == 4 && retries.allSatisfy { $0 >= 1_500 && $0 <= 2_000 })
    }

    @Test(arguments: [true, false])
    func onlyTheResultOfAPoolIsRetriedForEver(hasPool: Bool) throws {
        let stage = Stage(entries: 1, result: hasPool ? #"{"pool":"a"}"# : #"{"pool":null}"#)
        stage.wait(9 * 86_400_000)
        #expect(try #require(stage.requests.last) / 86_400_000 == (hasPool ? 8 : 3))
    }

    @Test func aStandbyOffersItsStakesAgainAndGivesOtherEventsUp() throws {
        let storage = MemoryLedger(identity: 1)
        for entry in [SiteEntry.sample("stake"), .sample("other", .alarm)] {
            storage.put(entry, due: 0)
        }
        for hour: Int64 in 1...80 {
            let head = storage.head
            try RetrySchedule(storage: storage, now: hour * 3_600_000).standBy()
            #expect(storage.changes(after: head, limit: 9).map(\.1.key) == ["stake"])
            #expect(storage.schedule(limit: 9).count == (hour <= 72 ? 2 : 1))
        }
    }
}
