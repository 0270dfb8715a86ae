internal import Core

/// Gives peers more time while this node's own timers run late, as Lifeguard's local health does for probes
/// (Dadgar et al. 2018).
///
/// A node that lacks CPU usually shares that lack with its peers. If it ended their links for silence, the new
/// handshakes and the probes would take still more CPU from all of them.
struct LocalDelay {
    private let timing: LinkTiming
    private var peak = RecentPeak(Duration.zero, memory: .seconds(5))

    init(_ timing: LinkTiming) { self.timing = timing }

    /// What a peer may add to `LinkTiming.silenceMax`. The usual lateness of a timer adds nothing.
    var slack: Duration {
        peak.value > timing.lateness ? min(peak.value * 4, timing.silenceMax * 3) : .zero
    }

    mutating func record(lateness: Duration, now: Instant) { peak.record(lateness, now: now) }
}
