import Gossip
import Link
import Testing

@testable import Monitoring
@testable import hokmd

@Suite struct OutageMeterTests {
    private typealias Run = OutageMeter.Run

    /// This node was down from 900 to 1,000, and the cluster serves at 1,002.
    private func outage(own: Metadata.Modes = .all, beside others: Run...) -> Outage? {
        var meter = OutageMeter(FormerRun(downSeconds: 100, hasCrashed: true, hadPlayers: true))
        let runs = others + [Run(modes: own, start: 1_000, formerEnd: 900)]
        #expect(meter.observe(serves: false, runs: { runs }, uptime: 1, now: 1_001) == nil)
        return meter.observe(serves: true, runs: { runs }, uptime: 2, now: 1_002)
    }

    @Test func `a single node is down until it serves again`() {
        #expect(outage() == Outage(start: 900, seconds: 102, hasPausedRooms: true))
    }

    @Test func `only the time in which all were down counts`() {
        #expect(outage(beside: Run(modes: .all, start: 980, formerEnd: 950))?.seconds == 30)
        #expect(outage(beside: Run(modes: .all, start: 800, formerEnd: 700)) == nil)
    }

    @Test func `servers that run on do not make up for the only balancer`() {
        #expect(outage(beside: Run(modes: .server, start: 10))?.seconds == 102)
        #expect(outage(own: .server, beside: Run(modes: .all, start: 10)) == nil)
    }

    @Test func `a new node may have replaced one that served`() {
        #expect(outage(beside: Run(modes: .all, start: 930)) == nil)
    }

    @Test func `a node without a majority counts nothing`() {
        var meter = OutageMeter(nil)
        let seen = [true, nil, false].enumerated().map { index, serves in
            meter.observe(serves: serves, runs: { nil }, uptime: 2 * index, now: 100 + 2 * index)
        }
        #expect(seen == [nil, nil, Outage(start: 102, seconds: 2)])
    }
}
