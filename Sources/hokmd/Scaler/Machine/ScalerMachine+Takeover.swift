package import Core
internal import Gossip
import Policy

/// Begins and ends the work of the active scaler, and passes its state to the next one.
extension ScalerMachine {
    /// Whether this scaler is the active one; see `Leadership`.
    package var isActing: Bool { leadership.isActing }

    mutating func updateLeadership() {
        switch leadership.update(in: cluster, hasList: inventory.listing != nil, at: now) {
        case nil: break
        case .watching: stopActing()
        case .preparing:
            inventory.listing = nil
            output.effects.append(.list(request: inventory.request(at: now, settings)))
        case .acting:
            nextDecisionAt = now
            if state.rollouts.active != nil { monitor.discardFindings() }
            restartWaitsForLostServers()
            output.counters.takeOvers += 1
            output.mustShare = true
        }
    }

    /// A lost server may have returned, taken rooms and been lost again while no scaler acted.
    private mutating func restartWaitsForLostServers() {
        for (index, instance) in state.instances.enumerated() where instance.phase == .lost {
            state.instances[index].enter(.lost, at: now, instance.reason)
        }
    }

    private mutating func stopActing() {
        leadership.role = .watching
        actions.concludeAll(evidence, &output)
        inventory.reset()
        weights.removeAll()
        decisions.latest = nil
    }

    // MARK: The shared state

    /// Continues from the last shared state, read from the state directory. Must be called before
    /// anything else.
    package mutating func restore(_ state: ScalerState) {
        adopt(state)
        assumeLaunchedHaveServed()
    }

    /// Marks all launched instances as having served. They may have become ready while this scaler
    /// did not watch, and may run rooms although they are unreachable.
    private mutating func assumeLaunchedHaveServed() {
        for index in state.instances.indices where state.instances[index].isRequested {
            state.instances[index].wasInView = true
        }
    }

    /// Handles a state that another scaler shared.
    package mutating func handleSharedState(_ other: ScalerState, from scaler: NodeID) {
        guard let own = cluster?.own.id, own != scaler else { return }
        leadership.receivedState(isFromLowerID: scaler < own, at: now)
        guard other.revision > state.revision else {
            output.counters.statesIgnored += 1
            return
        }
        // Another scaler was active while this one was suspended, or believed the other one gone.
        if isActing { stopActing() }
        adopt(other)
    }

    private mutating func adopt(_ other: ScalerState) {
        // Times in the state are by the other scaler's clock, which may be wrong. This scaler did
        // not observe the time since then, so all times are shifted by the difference.
        let offset = now - other.at
        state = other
        state.instances.sort { $0.id < $1.id }
        state.mapTimes { $0 + offset }
        state.at = now
        state.engine.mapTimes { $0 + offset }
        engine.resume(state.engine)
        clampTimesToNow()
    }

    /// Sends the state to the other scalers: immediately after a change of the ledger, else
    /// regularly to show that this scaler is active.
    mutating func share() {
        guard leadership.sharesState(at: now) else { return }
        guard output.mustShare || now >= nextShareAt else { return }
        output.mustShare = false
        nextShareAt = now + settings.decideEvery
        if isActing {
            state.revision += 1
            state.at = now
            state.engine = engine.state
        }
        output.effects.insert(.share(state), at: 0)
    }

    /// Limits all stored times to the present after the clock was set back, so that no wait becomes
    /// longer than it would be now.
    mutating func clampTimesToNow() {
        let now = now
        mapTimes { min($0, now) }
        state.override?.heldUntil = nil
    }

    /// Shifts all stored times by a gap in which `advance` was not called, so that a suspended
    /// process or a clock that was set ahead shortens no wait. Another scaler may have taken over
    /// in the meantime, so this one stops acting.
    mutating func skip(_ gap: Duration) {
        mapTimes { $0 + gap }
        if gap > ScalerLimits.clockJumpMin {
            state.override?.heldUntil = now + ScalerLimits.clockSettlingTime
        }
        var known = engine.state
        known.mapTimes { $0 + gap }
        engine.resume(known)
        if isActing { assumeLaunchedHaveServed() }
        stopActing()
    }

    private mutating func mapTimes(_ map: (Moment) -> Moment) {
        state.mapTimes(map)
        leadership.mapTimes(map, now: now)
        inventory.mapTimes(map, now: now, settings)
        actions.mapTimes(map)
        decisions.mapTimes(map)
        alarms.mapTimes(map)
        failedServers.mapTimes(map)
        nextShareAt = min(map(nextShareAt), now + settings.decideEvery)
        nextDecisionAt = min(map(nextDecisionAt), now + settings.decideEvery)
    }
}
