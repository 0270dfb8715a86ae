internal import Core

/// The changes of the store that wait for the next view at one node: the change that the node requests from the
/// voters, and the change that it proposes as a voter.
struct StoreChanges: Sendable {
    /// What the node must do about its own request.
    enum Step {
        case ask(StoreChange)
        case giveUp
    }

    /// A change that this node repeats to the voters.
    private struct Outgoing: Sendable {
        let change: StoreChange
        var nextRequest: Instant
        /// When the node gives up.
        let end: Instant
        var repeats = 0
    }

    private var outgoing: Outgoing?
    private var received: (change: StoreChange, until: Instant)?

    /// The change that this node proposes as a voter.
    var toPropose: StoreChange? { received?.change }

    var deadline: Instant {
        min(outgoing?.nextRequest ?? .never, outgoing?.end ?? .never, received?.until ?? .never)
    }

    /// The nodes that an operator has declared lost at this node, while that recovery runs.
    private var lost: Set<NodeID>? {
        if case .recovery(_, let lost) = outgoing?.change { lost } else { nil }
    }

    // MARK: Asking the voters

    /// Takes a request of this node's store. It replaces an earlier one for the same view, but the
    /// voters may still choose either.
    ///
    /// - Returns: the answer to the operator, if the request has replaced a recovery.
    mutating func request(_ request: ReplicaRequest, at node: Standpoint) -> RecoveryRefusal? {
        guard request.view == node.view.number, request.isWellFormed,
            let primary = node.view.store?.replicas.first, primary.node == node.id,
            primary.instance == node.evidence.member(primary.node)?.incarnation.instance,
            outgoing?.change != .replicas(request)
        else { return nil }
        let endsRecovery = lost != nil
        outgoing = Outgoing(change: .replicas(request), nextRequest: node.now, end: .never)
        return endsRecovery ? .busy : nil
    }

    /// Requests an ordinary next view without the lost replicas, or returns why not.
    mutating func recover(without lost: Set<NodeID>, at node: Standpoint) -> RecoveryRefusal? {
        if let refusal = node.replicaPlan.refusal(toLose: lost) { return refusal }
        guard outgoing == nil else { return .busy }
        outgoing = Outgoing(
            change: .recovery(view: node.view.number, lost: lost), nextRequest: node.now,
            end: node.now.advanced(by: node.timing.recoveryAnswerMax))
        return nil
    }

    /// Repeats this node's request until its time is over.
    mutating func advance(timing: ViewTiming, now: Instant) -> Step? {
        guard var request = outgoing else { return nil }
        guard now < request.end else {
            outgoing = nil
            return .giveUp
        }
        guard now >= request.nextRequest else { return nil }
        request.nextRequest = now.advanced(by: timing.retryDelay(doublings: request.repeats))
        request.repeats += 1
        outgoing = request
        return .ask(request.change)
    }

    // MARK: As a voter

    /// Takes a change for the current view. Returns false if its sender may not ask for it.
    mutating func receive(_ change: StoreChange, from source: NodeID, at node: Standpoint) -> Bool {
        switch change {
        case .replicas:
            guard source == node.view.store?.replicas.first?.node else { return false }
            received = (change, .never)
        case .recovery:
            // A recovery command that has timed out must not take effect at a later failure.
            received = (change, node.now.advanced(by: node.timing.silence))
        }
        return true
    }

    /// Discards the received change if its time is over, and returns whether it did.
    mutating func expire(now: Instant) -> Bool {
        guard let until = received?.until, now >= until else { return false }
        received = nil
        return true
    }

    /// Ends all changes, since a later view exists. That view may have been chosen without them.
    ///
    /// - Returns: the answer to the operator, if a recovery was requested at this node.
    mutating func end(with newer: View, evidence: Evidence) -> Result<View, RecoveryRefusal>? {
        defer { self = StoreChanges() }
        guard let lost, let store = newer.store else { return nil }
        let isRecovered = store.replicas.allSatisfy {
            !lost.contains($0.node) || $0.state == .founding && evidence.isPresent($0.node)
        }
        return isRecovered ? .success(newer) : .failure(.busy)
    }
}
