internal import Glibc

/// The system's time of day, for display to people.
package enum SystemClock {
    /// Since 1970, UTC.
    package static var nanoseconds: Int64 {
        var time = timespec()
        clock_gettime(CLOCK_REALTIME, &time)
        return Int64(time.tv_sec) * 1_000_000_000 + Int64(time.tv_nsec)
    }
}
