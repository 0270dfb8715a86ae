internal import Core
internal import Gossip

/// Decides whether the path to one server counts as broken, from the links that this node dials.
///
/// Time without a link adds up, and time with a link takes half as much away. So a path is also
/// broken if its links come up and break again and again. A broken path has healed once a link has
/// lasted for a while. That time doubles with each lost link, so that a server is not added to the
/// view and removed again at short intervals.
struct PathHealth: Sendable {
    /// Why the path is broken; nil if it is not. It keeps its first value, since each change would
    /// be announced to all nodes.
    private(set) var fault: BrokenLink.Cause?
    private let timing: LinkTiming
    private var isUp = false
    /// The sum of the time without a link, as of `since`.
    private var downtime = Duration.zero
    /// When the latest link came up or ended.
    private var since: Instant
    /// The links and attempts that ended since `downtime` was zero, and how the last one did.
    private var failures = 0
    private var lastCause = BrokenLink.Cause.noAnswer
    /// The established links that broke since one lasted for `LinkTiming.forgivenAfter`.
    private var losses = 0

    init(timing: LinkTiming, now: Instant) {
        self.timing = timing
        since = now
    }

    mutating func linkUp(now: Instant) {
        downtime = min(timing.brokenAfter, downtime + since.duration(to: now))
        isUp = true
        since = now
    }

    /// Handles the end of a link or of an attempt.
    mutating func ended(_ ending: LinkEnding, now: Instant) {
        let wasUp = isUp
        if wasUp {
            let lasted = since.duration(to: now)
            downtime = max(.zero, downtime - lasted / 2)
            if downtime == .zero { failures = 0 }
            if lasted >= timing.forgivenAfter { losses = 0 }
            isUp = false
            since = now
        }
        guard !ending.isIntended else { return }
        failures += 1
        lastCause = wasUp ? .unstable : ending.cause
        guard wasUp else { return }
        losses += 1
        // Most links break after they have been silent for this long.
        downtime += timing.silenceMax
    }

    /// Handles gossip's verdict that the server has failed. That says nothing about the path, unless it happens
    /// again and again.
    mutating func serverFailed() {
        if exchange(&isUp, with: false) { losses += 1 }
        fault = losses > 1 ? .unstable : nil
    }

    /// Handles the return of the same process.
    mutating func serverReturned(now: Instant) {
        downtime = .zero
        failures = 0
        since = now
    }

    /// When `fault` changes, unless a link comes up or ends before.
    var deadline: Instant {
        guard fault != nil else { return timeOfBreaking(after: timing.brokenAfter) }
        guard isUp else { return .never }
        let healing = Backoff(from: timing.healedMin, upTo: timing.healedMax)
        return since + healing.wait(after: losses - 1)
    }

    /// The time alone proves nothing, because this process may have been suspended.
    private func timeOfBreaking(after limit: Duration) -> Instant {
        isUp || failures < 2 ? .never : since.advanced(by: max(.zero, limit - downtime))
    }

    /// - Parameters:
    ///   - isEarly: whether half of the usual time without a link suffices.
    ///   - heals: whether a link that is up suffices.
    mutating func update(now: Instant, isEarly: Bool, heals: Bool) {
        if fault != nil {
            if heals, isUp { fault = nil }
        } else if timeOfBreaking(after: timing.brokenAfter / (isEarly ? 2 : 1)) <= now {
            fault = lastCause
        }
    }
}

extension LinkEnding {
    /// What this end of an attempt to link shows about the path.
    fileprivate var cause: BrokenLink.Cause {
        switch self {
        case .unreachable("connection refused"): .refused
        case .unreachable: .noAnswer
        case .noHello, .tls(.handshakeTimeout), .tls(.endedInHandshake), .silent, .lost: .stalled
        case .overflow, .failed, .superseded, .closed: .unstable
        case .tls, .versions, .cluster, .wrongNode, .sameName, .formerInstance, .malformed,
            .frameTooLong, .keyRemoved, .closedByPeer:
            .rejected
        }
    }
}
