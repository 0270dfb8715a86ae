internal import Core

/// Decides which status messages the service manager receives, and when. It does no I/O.
///
/// The caller calls `tick` every `interval`. For the effect `probe` it makes every event loop run a
/// task, and then calls `probeCompleted`.
struct Supervision {
    enum Effect: Equatable {
        case notify(String)
        /// Make every event loop run a task, then call `probeCompleted`.
        case probe
    }

    /// The state of this node at one moment.
    struct Condition: Equatable {
        /// Whether the ports are open and the services run.
        var isRunning: Bool
        /// Why the node does not take part in its cluster; nil if it does. A cluster without
        /// servers is not a reason: if the manager starts a server only after this node, the two
        /// would wait for each other.
        var detachedReason: String?
        /// One line that describes the node's state.
        var summary: String
    }

    /// How long a start waits for the cluster. After that the node reports that it has started,
    /// even if the other nodes are not up yet. It would not help if the manager waited longer or
    /// restarted the node (docs/decisions/building.md#readiness).
    static let startTimeMax = Duration.seconds(20)

    private enum Phase: Equatable {
        case starting(since: Instant)
        case started
        case stopping
    }

    private let watchdog: Duration?
    private var phase: Phase
    private var status = ""
    private var probedAt: Instant?
    private var isProbing = false

    init(watchdog: Duration?, now: Instant) {
        self.watchdog = watchdog
        phase = .starting(since: now)
    }

    /// The time until the next tick.
    var interval: Duration {
        if case .starting = phase { return .milliseconds(100) }
        return min(watchdogInterval ?? Self.statusInterval, Self.statusInterval)
    }

    private static let statusInterval = Duration.seconds(5)

    /// A third of the allowed time, so that two heartbeats may be late.
    private var watchdogInterval: Duration? { watchdog.map { $0 / 3 } }

    mutating func tick(_ condition: Condition, now: Instant) -> [Effect] {
        var effects: [Effect] = []
        switch phase {
        case .starting(let since):
            if condition.isRunning,
                condition.detachedReason == nil || since.duration(to: now) >= Self.startTimeMax
            {
                phase = .started
                effects += updateStatus(line(condition), with: "READY=1")
            } else {
                effects += updateStatus("starting: \(condition.detachedReason ?? "opening ports")")
            }
        case .started: effects += updateStatus(line(condition))
        case .stopping: effects.append(.notify(Self.moreTime))
        }
        // No new probe is sent while one is unanswered. So the heartbeats stop when an event loop
        // is blocked.
        if let watchdogInterval, !isProbing,
            probedAt.map({ $0.duration(to: now) >= watchdogInterval }) ?? true
        {
            isProbing = true
            probedAt = now
            effects.append(.probe)
        }
        return effects
    }

    /// Handles the end of a probe: all event loops have run a task.
    mutating func probeCompleted() -> [Effect] {
        guard isProbing else { return [] }
        isProbing = false
        return [.notify("WATCHDOG=1")]
    }

    /// - Parameter microseconds: the time of CLOCK_MONOTONIC, as systemd requires.
    mutating func reloading(microseconds: Int64) -> [Effect] {
        guard phase == .started else { return [] }
        return [.notify("RELOADING=1\nMONOTONIC_USEC=\(microseconds)")]
    }

    mutating func reloaded() -> [Effect] {
        guard phase == .started else { return [] }
        return [.notify("READY=1")]
    }

    mutating func stopping() -> [Effect] {
        guard phase != .stopping else { return [] }
        phase = .stopping
        return [.notify("STOPPING=1\nSTATUS=draining\n\(Self.moreTime)")]
    }

    /// Asks the manager for 90 more seconds, because a drain may take longer than the manager's own
    /// limit. The message is repeated at each tick. If the node hangs, the messages stop, and the
    /// manager ends it when that time has passed.
    private static let moreTime = "EXTEND_TIMEOUT_USEC=90000000"

    private func line(_ condition: Condition) -> String {
        condition.detachedReason.map { "not ready: \($0)" } ?? condition.summary
    }

    /// The message for a new status; empty if the status has not changed.
    private mutating func updateStatus(_ status: String, with assignment: String? = nil) -> [Effect]
    {
        // A line feed in a name would begin another variable of the message.
        let status = status.split(whereSeparator: \.isNewline).joined(separator: " ")
        guard assignment != nil || status != self.status else { return [] }
        self.status = status
        return [.notify((assignment.map { "\($0)\n" } ?? "") + "STATUS=\(status)")]
    }
}
