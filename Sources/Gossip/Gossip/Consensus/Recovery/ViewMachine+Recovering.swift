internal import Core

/// Recovering: the survivors continue without a majority, on an operator's order and only if all
/// of them agree (docs/decisions/recovery.md).
extension ViewMachine {
    mutating func startRecovery(
        without lost: Set<NodeID>, now: Instant, using generator: inout some RandomNumberGenerator
    ) {
        guard let view else { return effects.append(.recovery(.failure(.noCluster))) }
        let lineage = Lineage.next(after: view.lineage, using: &generator)
        if seesMajority, view.store != nil {
            return startStoreRecovery(of: view, without: lost, now: now)
        }
        let survivors = survivors(of: view)
        let absent = view.nodes.subtracting(survivors).sorted()
        if let refusal = refusal(toLose: lost, of: view, now: now)
            ?? consent(to: lineage, after: view.number, absent: absent, now: now)
        {
            return effects.append(.recovery(.failure(refusal)))
        }
        recovery.attempt = RecoveryState.Attempt(
            lineage: lineage, number: view.number, absent: absent, lost: lost,
            awaited: survivors.filter { $0 != configuration.id }, nextRequest: now,
            end: now.advanced(by: timing.recoveryAnswerMax))
    }

    private func survivors(of view: View) -> [NodeID] {
        evidence.present.filter { evidence.mayTakePart($0, in: view) }.map(\.id)
    }

    /// Checks the operator's order. A voter that is back without its disk counts as lost.
    private func refusal(toLose lost: Set<NodeID>, of view: View, now: Instant) -> RecoveryRefusal?
    {
        guard !seesMajority else { return .hasMajority }
        guard !isVotingDisabled, !configuration.isLaunched,
            evidence.member(configuration.id)?.metadata.state != .draining
        else { return .cannotVote }
        let missing = view.voters.members.filter { !isReachable($0) }.map(\.node)
        let alive = ReplicaPlan(view: view, evidence: evidence, now: now)
            .alive(among: lost, missingVoters: missing)
        guard alive.isEmpty else { return .alive(alive) }
        return lost.isSuperset(of: missing) ? nil : .unconfirmed(missing: missing)
    }

    /// Agrees to a recovery, or returns what this node's own evidence has against it.
    mutating func consent(
        to lineage: UInt64, after former: UInt64, absent: [NodeID], now: Instant
    ) -> RecoveryRefusal? {
        guard let view, view.number == former else { return .opposed(by: configuration.id) }
        guard !seesMajority else { return .hasMajority }
        let alive = survivors(of: view).filter(absent.contains)
        guard alive.isEmpty else { return .alive(alive) }
        let earliest = recovery.stalledSince.advanced(by: timing.recoveryWait)
        guard now >= earliest else { return .tooEarly(now.duration(to: earliest)) }
        if let given = recovery.consent, given.lineage != lineage, now < given.until {
            return .busy
        }
        recovery.consent = (lineage, now.advanced(by: timing.recoveryAnswerMax))
        return nil
    }

    mutating func recordAnswer(to lineage: UInt64, agrees: Bool, from source: NodeID, now: Instant)
    {
        // After the end, the sender may have agreed to another recovery.
        guard let attempt = recovery.attempt, attempt.lineage == lineage, now < attempt.end else {
            return
        }
        guard agrees else { return endRecovery(.failure(.opposed(by: source))) }
        recovery.attempt?.awaited.removeAll { $0 == source }
    }

    /// Repeats the request until all survivors have agreed, or the time is over.
    mutating func advanceRecovery(now: Instant) {
        guard let attempt = recovery.attempt else { return }
        if attempt.awaited.isEmpty {
            completeRecovery(attempt, now: now)
        } else if now >= attempt.end {
            endRecovery(.failure(.unanswered(by: attempt.awaited)))
        } else if now >= attempt.nextRequest {
            let next = now.advanced(by: timing.resend)
            recovery.attempt?.nextRequest = next
            for id in attempt.awaited {
                send(
                    .recover(
                        lineage: attempt.lineage, after: attempt.number, absent: attempt.absent),
                    to: id)
            }
        }
    }

    /// Installs a view without the absent servers. This node is its only voter, and adds others by
    /// the usual steps.
    private mutating func completeRecovery(_ attempt: RecoveryState.Attempt, now: Instant) {
        // A lost node may have returned while the answers were on their way.
        if let refusal = consent(
            to: attempt.lineage, after: attempt.number, absent: attempt.absent, now: now)
        {
            return endRecovery(.failure(refusal))
        }
        guard let view, !isVotingDisabled else { return endRecovery(.failure(.cannotVote)) }
        let planning = ViewPlan(evidence: evidence, now: now)
        let servers = (planning.next(after: view) ?? view).servers.filter {
            !attempt.absent.contains($0.id)
        }
        let change = StoreChange.recovery(view: view.number, lost: attempt.lost)
        let recovered = View(
            number: view.number + 1, lineage: attempt.lineage,
            servers: servers, voters: Voters([voterID]),
            store: planning.store(after: view, servers: servers, with: change))
        follow(recovered, now: now)
        for id in evidence.presentIDs where id != configuration.id {
            send(.chosen(recovered), to: id)
        }
        endRecovery(.success(recovered))
    }

    private mutating func endRecovery(_ result: Result<View, RecoveryRefusal>) {
        recovery.attempt = nil
        effects.append(.recovery(result))
    }

    // MARK: Two lineages meet

    /// Handles a message of another lineage than that of this node's view.
    mutating func receiveForeign(_ message: ViewMessage, from source: NodeID, now: Instant) {
        if Lineage.supersedes(message.lineage, lineage) {
            guard case .chosen(let recovered) = message.body, recovered.lineage == message.lineage
            else { return send(.have(writes.storedNumber), to: source) }
            follow(recovered, now: now)
        } else if Lineage.supersedes(lineage, message.lineage) {
            sendView(to: source, ifSuperseding: message.lineage)
        } else {
            effects.append(.foreign(lineage: message.lineage, at: source))
        }
    }

    mutating func sendView(to id: NodeID, ifSuperseding other: UInt64) {
        guard let view, Lineage.supersedes(view.lineage, other), id != configuration.id else {
            return
        }
        send(.chosen(view), to: id)
    }

    /// Continues in the recovered cluster if this node has agreed to it. Otherwise its rooms and
    /// view numbers may contradict those of the survivors, so the process must end.
    private mutating func follow(_ recovered: View, now: Instant) {
        guard recovery.consent?.lineage == recovered.lineage, recovered.number > number else {
            recovery.isFenced = true
            return effects.append(.fenced(Promises(disk: disk, view: recovered)))
        }
        effects.append(.recovered(after: number))
        adopt(recovered, now: now)
    }
}
