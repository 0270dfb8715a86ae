import Core
import Gossip
import Testing

@testable import hokmd

@Suite struct SupervisionTests {
    private typealias Condition = Supervision.Condition

    private func at(_ seconds: Double) -> Instant {
        .origin.advanced(by: .milliseconds(Int64(seconds * 1_000)))
    }

    private let opening = Condition(
        isRunning: false, detachedReason: "not in a cluster yet", summary: "s1 is ready")
    private let waiting = Condition(
        isRunning: true, detachedReason: "not in a cluster yet", summary: "s1 is ready")
    private let ready = Condition(isRunning: true, detachedReason: nil, summary: "s1 is ready")

    @Test func `a start is over when the node serves, and not before`() {
        var machine = Supervision(watchdog: nil, now: at(0))
        #expect(
            machine.tick(opening, now: at(0)) == [.notify("STATUS=starting: not in a cluster yet")])
        #expect(machine.tick(waiting, now: at(0.1)) == [])
        #expect(machine.interval == .milliseconds(100))
        #expect(machine.tick(ready, now: at(0.2)) == [.notify("READY=1\nSTATUS=s1 is ready")])
        #expect(machine.tick(ready, now: at(0.3)) == [])
        #expect(machine.interval == .seconds(5))
        #expect(
            machine.tick(waiting, now: at(9)) == [.notify("STATUS=not ready: not in a cluster yet")]
        )
    }

    @Test func `a start waits a limited time for the cluster, and without limit for the ports`() {
        var machine = Supervision(watchdog: nil, now: at(0))
        _ = machine.tick(opening, now: at(0))
        #expect(machine.tick(opening, now: at(60)) == [])
        #expect(
            machine.tick(waiting, now: at(60))
                == [.notify("READY=1\nSTATUS=not ready: not in a cluster yet")])
    }

    @Test func `the watchdog is fed by turns of the loops, and by nothing else`() {
        var machine = Supervision(watchdog: .seconds(3), now: at(0))
        #expect(machine.tick(ready, now: at(0)).last == .probe)
        #expect(machine.interval == .seconds(1))
        #expect(machine.probeCompleted() == [.notify("WATCHDOG=1")])
        #expect(machine.probeCompleted() == [])
        #expect(machine.tick(ready, now: at(0.5)) == [])
        #expect(machine.tick(ready, now: at(1)) == [.probe])
        // A loop is stuck: however much time goes by, nothing is said.
        for second in 2..<60 { #expect(machine.tick(ready, now: at(Double(second))) == []) }
        #expect(machine.probeCompleted() == [.notify("WATCHDOG=1")])
        #expect(machine.tick(ready, now: at(61)) == [.probe])
    }

    @Test func `a drain is told once, and asks for more time and feeds the watchdog to its end`() {
        var machine = Supervision(watchdog: .seconds(3), now: at(0))
        _ = machine.tick(ready, now: at(0))
        _ = machine.probeCompleted()
        let moreTime = "EXTEND_TIMEOUT_USEC=90000000"
        #expect(machine.stopping() == [.notify("STOPPING=1\nSTATUS=draining\n\(moreTime)")])
        #expect(machine.stopping() == [])
        #expect(machine.tick(ready, now: at(1)) == [.notify(moreTime), .probe])
        #expect(machine.tick(ready, now: at(600)) == [.notify(moreTime)])
        #expect(machine.reloading(microseconds: 5) == [] && machine.reloaded() == [])
    }

    @Test func `a reload is reported with two messages, and only after the start`() {
        var machine = Supervision(watchdog: nil, now: at(0))
        #expect(machine.reloading(microseconds: 5) == [] && machine.reloaded() == [])
        _ = machine.tick(ready, now: at(0))
        #expect(machine.reloading(microseconds: 5) == [.notify("RELOADING=1\nMONOTONIC_USEC=5")])
        #expect(machine.reloaded() == [.notify("READY=1")])
    }

    @Test func `a status is one line`() {
        var machine = Supervision(watchdog: nil, now: at(0))
        let forged = Condition(isRunning: true, detachedReason: nil, summary: "a\nSTOPPING=1")
        #expect(machine.tick(forged, now: at(0)) == [.notify("READY=1\nSTATUS=a STOPPING=1")])
    }
}
