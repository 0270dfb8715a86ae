package import Core
internal import Glibc

/// The clocks of the kernel. The time of day counts from 1970 in UTC and can jump, so timers don't
/// use it.
package enum SystemClock {
    package static var nanoseconds: Int64 { nanoseconds(of: CLOCK_REALTIME) }
    package static var milliseconds: Int64 { nanoseconds / 1_000_000 }
    package static var seconds: Int64 { Int64(time(nil)) }

    /// The time of CLOCK_MONOTONIC, which NIO uses too. The time scale of tests does not apply to it.
    package static var monotonic: Instant { Instant(nanoseconds: nanoseconds(of: CLOCK_MONOTONIC)) }

    /// The CPU time that the calling thread has used, including the kernel's part.
    package static var threadTime: Duration {
        .nanoseconds(nanoseconds(of: CLOCK_THREAD_CPUTIME_ID))
    }

    /// The CPU time that this process has used on all cores.
    package static var processTime: Duration {
        .nanoseconds(nanoseconds(of: CLOCK_PROCESS_CPUTIME_ID))
    }

    /// Reads one of the clocks of clock_gettime(2).
    package static func nanoseconds(of clock: CInt) -> Int64 {
        var time = timespec()
        clock_gettime(clock, &time)
        return Int64(time.tv_sec) * 1_000_000_000 + Int64(time.tv_nsec)
    }
}

extension HTTPDate {
    package static var now: String { text(seconds: SystemClock.seconds) }
}

extension Moment {
    /// The wall-clock time, which schedules and seasonal forecasts use.
    package static var now: Moment { Moment(milliseconds: SystemClock.milliseconds) }

    /// The time that a check for expiry uses (`SteadyClock`).
    package static var earliest: Moment { Moment(seconds: NodeClock.now.earliest) }
}
