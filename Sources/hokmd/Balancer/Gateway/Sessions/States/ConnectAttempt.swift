internal import Core

/// Tracks a session's attempts to get an answer from the server that it needs.
///
/// The session sends its request as soon as that server is reachable, once per server, and repeats
/// it after a pause if the server rejects it. The total time, `hold`, starts at `since` and does
/// not restart with a new attempt.
struct ConnectAttempt: Equatable {
    private enum Step: Equatable {
        /// No server can be asked: there is no view yet, or no link to the owner.
        case noRoute
        case asked(NodeID)
        /// This server has answered `contested`, and the client was asked for a sign of life at that time.
        case contested(NodeID, since: Instant)
        /// This server rejected the request. The session asks again at `until`, or earlier if a new
        /// view is installed.
        case rejected(NodeID, until: Instant)
    }

    /// When the session lost, or began to need, its server.
    let since: Instant
    private var step = Step.noRoute
    private var rejections = 0
    /// Whether the latest answer was that the room does not exist on any server.
    private(set) var wasLost = false
    /// The server whose link was lost after the request was sent and before an answer came. It may
    /// have carried out the request.
    private(set) var mayHaveBeenAppliedBy: NodeID?
    /// Whether a server answered `moved`. It may have carried out the request before, and may be
    /// unable to pass the room on until a broken link is back.
    private var wasMoved = false

    /// The pause between a rejection and the next request.
    static let pauses = Backoff(from: .milliseconds(50), upTo: .milliseconds(500))

    /// A later answer may have waited in a buffer, while its client has gone elsewhere.
    static let signAgeMax = Duration.seconds(3)

    init(since: Instant) { self.since = since }

    /// The server that has the request and has neither accepted nor rejected it.
    var asked: NodeID? {
        switch step {
        case .asked(let node), .contested(let node, _): node
        case .noRoute, .rejected: nil
        }
    }

    /// Whether the request waits for the client, and not for a server.
    var isContested: Bool {
        if case .contested = step { true } else { false }
    }

    var mayHaveBeenApplied: Bool { mayHaveBeenAppliedBy != nil || wasMoved }

    var retryAt: Instant {
        if case .rejected(_, let until) = step { until } else { .never }
    }

    /// Handles a change of the route.
    ///
    /// - Returns: the server to which the caller must send the request now.
    mutating func follow(_ route: Router.Route, isNewView: Bool = false, now: Instant) -> NodeID? {
        if let asked, route != .open(asked) { mayHaveBeenAppliedBy = asked }
        guard case .open(let node) = route else {
            step = .noRoute
            return nil
        }
        switch step {
        case .asked(node), .contested(node, _): return nil
        case .rejected(node, let until) where until > now && !isNewView: return nil
        case .noRoute, .asked, .contested, .rejected: break
        }
        step = .asked(node)
        return node
    }

    /// - Parameter question: asks the client for a sign of life.
    mutating func contested(
        by node: NodeID, asking question: SessionEffect, now: Instant,
        effects: inout [SessionEffect]
    ) {
        step = .contested(node, since: now)
        effects.append(question)
    }

    /// Handles a sign of life of the client. After a late one the client is asked again.
    ///
    /// - Returns: the server to which the caller must send the confirmed request now.
    mutating func confirm(
        asking question: SessionEffect, now: Instant, effects: inout [SessionEffect]
    ) -> NodeID? {
        guard case .contested(let node, let since) = step else { return nil }
        guard now - since <= Self.signAgeMax else {
            contested(by: node, asking: question, now: now, effects: &effects)
            return nil
        }
        step = .asked(node)
        return node
    }

    /// Handles the answer that, by the server's view, another server owns the room.
    mutating func moved(by node: NodeID, now: Instant) {
        step = .rejected(node, until: now + Self.pauses.wait(after: rejections))
        rejections += 1
        wasLost = false
        wasMoved = true
    }

    /// Handles the answer that the room does not exist, as far as the server can tell.
    mutating func lost(by node: NodeID, now: Instant) {
        step = .rejected(node, until: now.advanced(by: Self.pauses.longest))
        wasLost = true
    }

    /// Starts over with a changed request, which is sent even to a server that was already asked.
    mutating func askAgain() {
        step = .noRoute
        mayHaveBeenAppliedBy = nil
        wasMoved = false
    }
}
