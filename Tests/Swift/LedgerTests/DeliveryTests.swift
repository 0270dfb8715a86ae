import Core
import Game
import Gossip
import Link
import Testing

@testable import Ledger

/// A lone ledger, whose site the test plays.
struct DeliveryTests {
    private final class Stage {
        var now: Milliseconds = 1_800_000_000_000
        var ledger: LedgerMachine
        /// When each request was made.
        var requests: [Milliseconds] = []
        var outcome = DeliveryOutcome.failed(reason: "500", retryAfter: nil)
        private let start: Milliseconds

        init(entries: Int) {
            start = now
            let node = NodeID(name: "a")
            ledger = LedgerMachine(
                node: node, storage: MemoryLedger(identity: 1), events: [.alarm], now: now)
            let view = View(number: 1, lineage: 1 << 40, servers: [], voters: Voters([]))
            let posts = (0..<entries).map { number in
                LedgerInput.post(
                    LedgerEntry(.alarm, origin: "\(number)", time: UInt64(now / 1_000), data: []))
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
        #expect(Set(stage.requests) == [0, 2_000, 92_000])
    }
}
