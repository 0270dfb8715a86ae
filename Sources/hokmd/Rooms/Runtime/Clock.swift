internal import Core
internal import Game
internal import Gossip
internal import NIOCore
internal import Platform

/// The clocks that `RoomsLoop` passes to its state machine.
struct Clock {
    let timeScale: TimeScale

    /// Monotonic milliseconds.
    var now: Milliseconds {
        Milliseconds(timeScale.instant(.now()).nanoseconds / 1_000_000)
    }

    /// Seconds since 1970, which the time scale of tests does not change.
    var wallSeconds: UInt64 { UInt64(max(0, SystemClock.seconds)) }

    /// The duration of a timer, with the time scale of tests applied.
    func amount(_ milliseconds: Milliseconds) -> TimeAmount {
        timeScale.amount(.milliseconds(milliseconds))
    }
}
