internal import Core

/// The store: how requests for its next configuration reach the voters.
extension ViewMachine {
    /// Takes a request of this node's store. It replaces an earlier one for the same view, but the
    /// voters may still choose either.
    mutating func submit(_ request: ReplicaRequest, now: Instant) {
        guard request.view == number, request.isWellFormed,
            let primary = view?.store?.replicas.first, primary.node == configuration.id,
            primary.instance == evidence.member(primary.node)?.incarnation.instance,
            storeChanges.outgoing?.change != .replicas(request)
        else { return }
        if storeChanges.lost != nil { effects.append(.recovery(.failure(.busy))) }
        storeChanges.outgoing = .init(change: .replicas(request), nextRequest: now, end: .never)
    }

    /// Requests an ordinary next view without the lost replicas.
    mutating func startStoreRecovery(of view: View, without lost: Set<NodeID>, now: Instant) {
        let plan = ReplicaPlan(view: view, evidence: evidence, now: now)
        if let refusal = plan.refusal(toLose: lost) ?? storeChanges.outgoing.map({ _ in .busy }) {
            return effects.append(.recovery(.failure(refusal)))
        }
        storeChanges.outgoing = .init(
            change: .recovery(view: view.number, lost: lost), nextRequest: now,
            end: now.advanced(by: timing.recoveryAnswerMax))
    }

    mutating func receive(_ change: StoreChange, from source: NodeID, now: Instant) {
        guard let view, let store = view.store else { return }
        if change.view < number { return send(.chosen(view), to: source) }
        if change.view > number { return send(.have(writes.storedNumber), to: source) }
        switch change {
        case .replicas:
            guard source == store.replicas.first?.node else { return }
            storeChanges.received = (change, .never)
        case .recovery:
            // An order that has timed out must not take effect at a later failure.
            storeChanges.received = (change, now.advanced(by: timing.silence))
        }
        plan.isStale = true
    }

    /// Repeats this node's request, and discards the changes whose time is over.
    mutating func advanceStoreChanges(now: Instant) {
        if let received = storeChanges.received, now >= received.until {
            storeChanges.received = nil
            plan.isStale = true
        }
        guard var outgoing = storeChanges.outgoing else { return }
        guard now < outgoing.end else {
            storeChanges.outgoing = nil
            return effects.append(.recovery(.failure(.unanswered(by: electors))))
        }
        guard now >= outgoing.nextRequest else { return }
        outgoing.nextRequest = now.advanced(by: timing.retryDelay(doublings: outgoing.repeats))
        outgoing.repeats += 1
        storeChanges.outgoing = outgoing
        for id in electors where id != configuration.id { send(.change(outgoing.change), to: id) }
        if isVoter { receive(outgoing.change, from: configuration.id, now: now) }
    }

    /// Ends all changes, since a later view exists. That view may have been chosen without them.
    mutating func endStoreChanges(with newer: View) {
        defer { storeChanges = PendingStoreChanges() }
        guard let lost = storeChanges.lost, let store = newer.store else { return }
        let isRecovered = store.replicas.allSatisfy {
            !lost.contains($0.node) || $0.state == .founding && evidence.isPresent($0.node)
        }
        effects.append(.recovery(isRecovered ? .success(newer) : .failure(.busy)))
    }

    /// Sends the voters the departed servers that an operator or a provisioner has declared ended.
    /// A scaler need not be a voter, and a voter may have missed the broadcast of a dismissal.
    mutating func reportEndedServers() {
        guard let departed = view?.store?.departed else { return }
        let ended = departed.filter { evidence.isDismissed($0.node, instance: $0.instance) }
        guard !ended.isEmpty else { return }
        for id in electors where id != configuration.id { send(.ended(ended), to: id) }
    }
}
