public import Core
internal import Glibc

/// The time that a suspected member has left to refute the suspicion: Lifeguard's dogpile (section
/// IV.B).
///
/// It shrinks from `max` to `min` as other members independently confirm that they can't reach the
/// suspect: `max − (max − min) · log(C + 1) / log(K + 1)` for C of K confirmations.
public struct Suspicion: Sendable, Equatable {
    public let started: Instant
    /// Whether this node's own probe started the suspicion.
    public let isOwn: Bool
    /// The members that suspect this one, including the first.
    public private(set) var accusers: [NodeID]
    /// When the suspect's machine refused this node's connection. Together with a second accuser
    /// this is enough, since no process is left that could refute the suspicion.
    private var refused: Instant?
    private let refusal: Duration
    private let refusalMax: Duration
    private let min: Duration
    private let max: Duration
    private let confirmationsNeeded: Int
    /// The time by which late wake-ups of this process extended the suspicion. The process could
    /// not have received a refutation during that time.
    private var extra: Duration = .zero
    /// The part of `extra` that was added before the refusal.
    private var extraBefore: Duration = .zero
    /// When the suspect becomes failed.
    public private(set) var deadline = Instant.never

    /// - Parameter distance: the additional time for a refutation from another region.
    public init(
        accuser: NodeID, isOwn: Bool, refused: Instant? = nil, present: Int,
        distance: Duration = .zero, timing: Timing,
        now: Instant
    ) {
        started = now
        self.isOwn = isOwn
        self.refused = refused
        refusal = timing.refusal
        refusalMax = timing.refusalMax
        accusers = [accuser]
        min = Suspicion.min(present: present, timing: timing) + distance
        max = (min - distance) * timing.suspicionFactorMax + distance
        // A cluster with fewer than K other members can't provide K confirmations.
        confirmationsNeeded = Swift.max(0, Swift.min(timing.confirmations, present - 2))
        setDeadline()
    }

    public static func min(present: Int, timing: Timing) -> Duration {
        let scaled = timing.suspicionScale * log10(Double(Swift.max(1, present)))
        return Swift.max(timing.suspicionMin, scaled)
    }

    /// Counts another accuser. Returns whether this is news that must be passed on.
    public mutating func confirm(by accuser: NodeID, now: Instant) -> Bool {
        guard accusers.count <= confirmationsNeeded, !accusers.contains(accuser) else {
            return false
        }
        accusers.append(accuser)
        if let refused, refused.duration(to: now) >= refusalMax { self.refused = nil }
        setDeadline()
        return true
    }

    public mutating func extend(by lateness: Duration) {
        extra += lateness
        setDeadline()
    }

    /// The suspect's machine refused this node's stream.
    public mutating func refuse(now: Instant) {
        refused = now
        extraBefore = extra
        setDeadline()
    }

    /// The suspect sent a packet after the refusal, so the refusal does not count any more.
    public mutating func discardRefusal() {
        refused = nil
        setDeadline()
    }

    /// A refusal can only bring the deadline forward, never postpone it: connections may be refused
    /// repeatedly.
    private mutating func setDeadline() {
        let share =
            confirmationsNeeded > 0
            ? log(Double(accusers.count)) / log(Double(confirmationsNeeded + 1)) : 1
        let timeout = Swift.max(min, max - (max - min) * share)
        deadline = started.advanced(by: timeout + extra)
        guard let refused, accusers.count > 1 || confirmationsNeeded == 0 else { return }
        let since = Swift.max(started, refused)
        deadline = Swift.min(
            deadline, since.advanced(by: Swift.min(refusal, min) + extra - extraBefore))
    }
}
