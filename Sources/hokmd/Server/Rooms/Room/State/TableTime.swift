internal import Core
internal import Game

// The released API of the library `Game` takes times as bare numbers. Only this file converts them.

extension Instant {
    /// This time as a `Table` takes it.
    var tableTime: Milliseconds { nanoseconds / 1_000_000 }
}

extension Table {
    /// When the time for the present turn is over.
    var turnEnd: Instant? { deadline.map { Instant(nanoseconds: $0 * 1_000_000) } }
}
