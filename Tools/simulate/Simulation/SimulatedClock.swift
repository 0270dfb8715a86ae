package import Core
internal import Gossip

/// The clocks of one node. The steady clock may run fast or slow compared with the simulation's
/// time, and may jump forward. The wall clock may be wrong by any amount.
package struct SimulatedClock: Sendable {
    /// The simulation's time of the last change, and the clock's time at that moment.
    private var since: Instant
    private var shown: Instant
    private var partsPerMillion: Int64 = 0
    /// The error of the wall clock.
    package var wallError: Duration = .zero

    package init(showing shown: Instant, at now: Instant) {
        since = now
        self.shown = shown
    }

    package func time(at now: Instant) -> Instant {
        let passed = now.nanoseconds - since.nanoseconds
        guard partsPerMillion != 0 else {
            return Instant(nanoseconds: shown.nanoseconds + passed)
        }
        // The calculation has two parts because the product would overflow.
        let gained =
            passed / 1_000_000 * partsPerMillion + passed % 1_000_000 * partsPerMillion / 1_000_000
        return Instant(nanoseconds: shown.nanoseconds + passed + gained)
    }

    /// The simulation's time at which this clock will show `time`.
    package func moment(of time: Instant) -> Instant {
        guard time != .never else { return .never }
        let ahead = time.nanoseconds - shown.nanoseconds
        guard partsPerMillion != 0 else {
            return Instant(nanoseconds: since.nanoseconds + ahead)
        }
        let wanted = Double(ahead)
        let passed = wanted / (1 + Double(partsPerMillion) / 1_000_000)
        var moment = since.advanced(by: .nanoseconds(Int64(passed)))
        while self.time(at: moment) < time { moment = moment.advanced(by: .nanoseconds(1)) }
        return moment
    }

    package mutating func jump(by step: Duration, at now: Instant) {
        shown = time(at: now).advanced(by: step)
        since = now
    }

    package mutating func drift(partsPerMillion: Int64, at now: Instant) {
        shown = time(at: now)
        since = now
        self.partsPerMillion = partsPerMillion
    }

    /// Microseconds since 1970 according to this node's wall clock.
    package func wallMicroseconds(at now: Instant) -> UInt64 {
        let time = now.nanoseconds / 1_000 + wallError.nanoseconds / 1_000
        return UInt64(max(1, 1_700_000_000_000_000 + time))
    }
}
