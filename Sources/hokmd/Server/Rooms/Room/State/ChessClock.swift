internal import Core

/// A reserve of time that runs down while the clock runs, and is never refilled.
struct ChessClock: Equatable {
    /// For how long the clock has run before its latest start.
    var spent = Duration.zero
    /// When the reserve is used up; nil while the clock stands still.
    var end: Instant?

    mutating func set(isRunning: Bool, reserve: Duration, now: Instant) {
        if isRunning {
            end = end ?? now + reserve - spent
        } else if let end = end.take() {
            spent = reserve - max(.zero, end - now)
        }
    }

    /// Takes out a pause that ends now. A clock that started during it gets back only what it has lost.
    mutating func postpone(by pause: Duration, reserve: Duration, now: Instant) {
        end = end.map { min($0 + pause, now + reserve - spent) }
    }
}
