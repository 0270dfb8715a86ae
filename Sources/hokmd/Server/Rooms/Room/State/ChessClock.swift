internal import Core

/// An allowance of time that runs down while the clock runs, and is never refilled.
struct ChessClock: Equatable {
    /// For how long the clock has run before its latest start.
    var spent = Duration.zero
    /// When the allowance is used up; nil while the clock stands still.
    var end: Instant?

    func left(of allowance: Duration, now: Instant) -> Duration {
        max(.zero, end.map { $0 - now } ?? allowance - spent)
    }

    mutating func set(isRunning: Bool, allowance: Duration, now: Instant) {
        if isRunning {
            end = end ?? now + allowance - spent
        } else if let end = end.take() {
            spent = allowance - max(.zero, end - now)
        }
    }

    /// Takes out a pause that ends now. A clock that started during it gets back only what it has lost.
    mutating func postpone(by pause: Duration, allowance: Duration, now: Instant) {
        end = end.map { min($0 + pause, now + allowance - spent) }
    }
}
