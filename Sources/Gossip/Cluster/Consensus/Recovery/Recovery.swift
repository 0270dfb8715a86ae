internal import Core

/// A node's part in the recovery of a cluster that has lost the majority of its voters.
///
/// The survivors continue without a majority, on an operator's command and only if all of them agree
/// (docs/decisions/membership.md#recovery). This type decides; `ViewMachine` sends the messages and adopts the
/// recovered view.
struct Recovery: Sendable {
    /// What the node that took the operator's command must do next.
    enum Step {
        case ask([NodeID], ViewMessage.Body)
        case fail(RecoveryRefusal)
        /// All survivors have agreed to this view.
        case complete(View)
    }

    /// A recovery that an operator has requested at this node.
    private struct Attempt: Sendable {
        let lineage: UInt64
        /// The number of the view that the recovered one follows.
        let number: UInt64
        /// The nodes of that view that are not present.
        let absent: [NodeID]
        /// The nodes that the operator has named.
        let lost: Set<NodeID>
        /// The survivors that have not agreed yet.
        var awaited: [NodeID]
        var nextRequest: Instant
        let end: Instant
    }

    /// The start of this node, or when it last lost the majority or learned a view.
    private var stalledSince: Instant
    private var attempt: Attempt?
    /// The recovery to which this node has agreed in its current view. It agrees to no other one
    /// before `until`.
    private var consent: (lineage: UInt64, until: Instant)?

    init(now: Instant) { stalledSince = now }

    /// The lineage of the recovery that this node is asking for; nil if it asks for none.
    var requested: UInt64? { attempt?.lineage }
    var deadline: Instant { attempt.map { min($0.nextRequest, $0.end) } ?? .never }

    /// No recovery begins before this time.
    func earliest(by timing: ViewTiming) -> Instant {
        stalledSince.advanced(by: timing.recoveryWait)
    }

    mutating func majorityChanged(now: Instant) { stalledSince = now }

    mutating func viewLearned(now: Instant) {
        consent = nil
        stalledSince = now
    }

    // MARK: At the node that takes the order

    /// Begins to ask the survivors, or returns why the command is refused.
    mutating func start(
        _ lineage: UInt64, without lost: Set<NodeID>, at node: Standpoint
    ) -> RecoveryRefusal? {
        let survivors = node.survivors
        let absent = node.view.nodes.subtracting(survivors).sorted()
        if let refusal = refusal(toLose: lost, at: node)
            ?? agree(to: lineage, after: node.view.number, absent: absent, at: node)
        {
            return refusal
        }
        attempt = Attempt(
            lineage: lineage, number: node.view.number, absent: absent, lost: lost,
            awaited: survivors.filter { $0 != node.id }, nextRequest: node.now,
            end: node.now.advanced(by: node.timing.recoveryAnswerMax))
        return nil
    }

    /// Checks the operator's command. A voter that is back without its disk counts as lost.
    private func refusal(toLose lost: Set<NodeID>, at node: Standpoint) -> RecoveryRefusal? {
        guard !node.seesMajority else { return .hasMajority }
        guard node.canVote, !node.configuration.isLaunched,
            node.evidence.member(node.id)?.metadata.state != .draining
        else { return .cannotVote }
        let missing = node.view.voters.members.filter { !node.isReachable($0) }.map(\.node)
        let alive = node.replicaPlan.alive(among: lost, missingVoters: missing)
        guard alive.isEmpty else { return .alive(alive) }
        return lost.isSuperset(of: missing) ? nil : .unconfirmed(missing: missing)
    }

    /// Records a survivor's answer. Returns the refusal if the answer ends the recovery.
    mutating func recordAnswer(
        to lineage: UInt64, agrees: Bool, from source: NodeID, now: Instant
    ) -> RecoveryRefusal? {
        // After the end, the sender may have agreed to another recovery.
        guard let running = attempt, running.lineage == lineage, now < running.end else {
            return nil
        }
        guard agrees else {
            attempt = nil
            return .opposed(by: source)
        }
        attempt?.awaited.removeAll { $0 == source }
        return nil
    }

    /// Repeats the request until all survivors have agreed, or the time is over.
    mutating func advance(at node: Standpoint) -> Step? {
        guard let running = attempt else { return nil }
        guard !running.awaited.isEmpty else {
            attempt = nil
            return complete(running, at: node)
        }
        guard node.now < running.end else {
            attempt = nil
            return .fail(.unanswered(by: running.awaited))
        }
        guard node.now >= running.nextRequest else { return nil }
        attempt?.nextRequest = node.now.advanced(by: node.timing.resend)
        return .ask(
            running.awaited,
            .recover(lineage: running.lineage, after: running.number, absent: running.absent))
    }

    /// Makes the view without the absent servers. This node is its only voter, until the next view
    /// adds others.
    private mutating func complete(_ attempt: Attempt, at node: Standpoint) -> Step {
        // A lost node may have returned while the answers were on their way.
        if let refusal = agree(
            to: attempt.lineage, after: attempt.number, absent: attempt.absent, at: node)
        {
            return .fail(refusal)
        }
        guard node.canVote else { return .fail(.cannotVote) }
        let view = node.view
        let planning = ViewPlan(evidence: node.evidence, now: node.now)
        let servers = (planning.next(after: view) ?? view).servers.filter {
            !attempt.absent.contains($0.id)
        }
        let change = StoreChange.recovery(view: view.number, lost: attempt.lost)
        return .complete(
            View(
                number: view.number + 1, lineage: attempt.lineage, servers: servers,
                voters: Voters([node.voterID]),
                store: planning.store(after: view, servers: servers, with: change)))
    }

    // MARK: At every survivor

    /// Agrees to a recovery, or returns what this node's own evidence has against it.
    mutating func agree(
        to lineage: UInt64, after former: UInt64, absent: [NodeID], at node: Standpoint
    ) -> RecoveryRefusal? {
        guard node.view.number == former else { return .opposed(by: node.id) }
        guard !node.seesMajority else { return .hasMajority }
        let alive = node.survivors.filter(absent.contains)
        guard alive.isEmpty else { return .alive(alive) }
        let earliest = earliest(by: node.timing)
        guard node.now >= earliest else { return .tooEarly(node.now.duration(to: earliest)) }
        if let consent, consent.lineage != lineage, node.now < consent.until { return .busy }
        consent = (lineage, node.now.advanced(by: node.timing.recoveryAnswerMax))
        return nil
    }

    /// Whether this node may continue in a recovered cluster. It may if it has agreed to it. Otherwise its rooms
    /// and view numbers may contradict the survivors' rooms and view numbers, so it is shut out.
    func admits(_ recovered: View, after number: UInt64) -> Bool {
        consent?.lineage == recovered.lineage && recovered.number > number
    }
}
