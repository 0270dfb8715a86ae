internal import Core

/// The probe of one member within one period. It starts with direct pings, then adds helpers and a
/// stream.
struct Probe: Sendable {
    let target: NodeID
    /// The target's incarnation at the start of the probe. The result counts only against this
    /// incarnation: a member that has sent a newer record or has restarted was not tested.
    let incarnation: Incarnation
    let isHinted: Bool
    /// The token of the requests to helpers.
    let token: UInt64
    let end: Instant
    let timeout: Duration
    var tries = 0
    var nextTry: Instant
    var helpersAsked = 0
    var nacks = 0
    var hasEscalated = false
    /// Whether the target's machine refused the stream probe, so that no process listens there any
    /// more.
    var isRefused = false

    /// The next time at which the probe needs an action.
    var next: Instant { min(nextTry, end) }
}
