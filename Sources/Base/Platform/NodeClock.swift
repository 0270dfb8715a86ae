package import Core
internal import Synchronization

/// The `SteadyClock` of this process.
package enum NodeClock {
    private struct State {
        var clock: SteadyClock
        var system = Duration.nanoseconds(SystemClock.nanoseconds)
        var readAt = ContinuousClock.now

        init(steady: Int64) {
            clock = SteadyClock(lead: system - .seconds(max(steady, NodeClock.secondsMin)))
        }
    }

    /// The beginning of 2025, in seconds since 1970. A clock that shows an earlier time is wrong.
    package static let secondsMin: Int64 = 1_735_689_600

    private static let state = Mutex(State(steady: SystemClock.seconds))

    /// Continues the clock of an earlier process. The time between the two counts as a jump.
    package static func resume(at steady: Int64) { state.withLock { $0 = State(steady: steady) } }

    package static var now: ClockReading {
        state.withLock { state in
            let system = Duration.nanoseconds(SystemClock.nanoseconds)
            let now = ContinuousClock.now
            state.clock.advance(by: now - state.readAt, shown: system - state.system)
            state.system = system
            state.readAt = now
            return ClockReading(
                system: system.components.seconds,
                steady: (system - state.clock.lead).components.seconds)
        }
    }
}
