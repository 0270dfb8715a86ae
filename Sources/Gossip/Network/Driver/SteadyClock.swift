import NIOCore
internal import Platform
import Synchronization

/// The time of day for the expiry of removed keys. It follows a jump ahead of the system's clock only
/// after an hour, so that a wrong clock deletes no key and lifts no revocation meanwhile.
struct SteadyClock {
    private static let shared = Mutex(SteadyClock())

    /// Seconds since 1970.
    static var seconds: UInt64 {
        let uptime = Int64(NIODeadline.now().uptimeNanoseconds / 1_000_000_000)
        return UInt64(
            max(0, shared.withLock { $0.read(wall: SystemClock.seconds, uptime: uptime) }))
    }

    /// A smaller step is a correction, and is followed at once.
    private static let stepSecondsMax: Int64 = 60
    private static let settlingSeconds: Int64 = 3_600

    /// The accepted difference between the time of day and the monotonic clock.
    private var offset: Int64?
    private var aheadSince: Int64?

    /// All values are in seconds.
    mutating func read(wall: Int64, uptime: Int64) -> Int64 {
        if let offset, wall > uptime + offset + Self.stepSecondsMax {
            let since = aheadSince ?? uptime
            aheadSince = since
            if uptime - since < Self.settlingSeconds { return uptime + offset }
        }
        (offset, aheadSince) = (wall - uptime, nil)
        return wall
    }
}
