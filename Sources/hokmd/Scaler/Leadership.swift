package import Core
internal import Gossip
import Policy

/// Whether this scaler is the active one, which launches and ends servers.
///
/// The active scaler is the one with the lowest id among those that are present, as seen by a node
/// that sees a majority of the voters. Two scalers may see the cluster differently for a moment.
/// Then the one with the higher id receives the shared states of the other and stops. Until then
/// both request actions with the same names, so nothing is done twice.
enum Leadership: Equatable, Sendable {
    case watching
    /// This scaler is about to become active. It first waits for the last state of its predecessor
    /// and for the provisioner's list, and changes nothing before that.
    case preparing(since: Moment)
    case acting
}

extension ScalerMachine {
    /// Whether this scaler is the active one; see `Leadership`.
    package var isActing: Bool { leadership == .acting }

    /// The name of the node with the active scaler, as far as this one knows.
    var actingName: String? {
        guard let picture, let lowest = picture.lowestScaler else { return nil }
        return lowest.id == picture.own.id && leadership != .acting ? nil : lowest.name
    }

    private var isEligible: Bool {
        guard let picture, picture.lowestScaler?.id == picture.own.id else { return false }
        guard let heard = lowerHeardAt else { return true }
        return now - heard >= settings.yieldFor
    }

    mutating func updateLeadership() {
        guard isEligible else {
            if leadership == .acting { handOverUntil = now + settings.yieldFor }
            stopActing()
            return
        }
        switch leadership {
        case .watching:
            leadership = .preparing(since: now)
            listing = nil
            askForList()
        case .preparing(let since):
            let others = (picture?.scalers.count ?? 1) > 1 || heardOthers
            guard listing != nil, !others || now - since >= settings.yieldFor else { return }
            leadership = .acting
            actingSince = now
            nextDecisionAt = now
            counters.takeOvers += 1
            isDirty = true
        case .acting: break
        }
    }

    private mutating func stopActing() {
        leadership = .watching
        actingSince = nil
        concludeAll()
        refusals.removeAll()
        absences.removeAll()
        weights.removeAll()
        openList = nil
        latestDecision = nil
        auditFails = false
    }

    // MARK: The shared state

    /// Continues from the last shared state, read from the state directory. Must be called before
    /// anything else.
    package mutating func restore(_ state: ScalerState) {
        adopt(state)
        noteUnwatched()
    }

    /// Marks all launched instances as having served. They may have become ready while this scaler
    /// did not watch, and may run rooms although they are unreachable.
    private mutating func noteUnwatched() {
        for index in state.instances.indices where state.instances[index].isAsked {
            state.instances[index].wasInView = true
        }
    }

    /// Handles a state that another scaler shared.
    package mutating func noteShared(_ other: ScalerState, from scaler: NodeID) {
        guard let own = picture?.own.id, own != scaler else { return }
        heardOthers = true
        if scaler < own { lowerHeardAt = now }
        guard other.revision > state.revision else {
            counters.statesIgnored += 1
            return
        }
        // Another scaler was active while this one was suspended, or believed the other one gone.
        if leadership == .acting { stopActing() }
        adopt(other)
    }

    private mutating func adopt(_ other: ScalerState) {
        // Times in the state are by the other scaler's clock, which may be wrong. This scaler did
        // not observe the time since then, so all times are shifted by the difference.
        let offset = now - other.at
        state = other
        state.instances.sort { $0.id < $1.id }
        for index in state.instances.indices {
            state.instances[index].mapTimes { $0 + offset }
        }
        for index in state.versions.indices { state.versions[index].mapTimes { $0 + offset } }
        state.failedAt = state.failedAt.map { $0 + offset }
        state.at = now
        state.engine.mapTimes { $0 + offset }
        engine.resume(state.engine)
        forgetFuture()
    }

    /// Sends the state to the other scalers: immediately after a change of the ledger, else
    /// regularly to show that this scaler is active.
    mutating func share() {
        let isHandingOver = handOverUntil.map { now < $0 } ?? false
        guard leadership == .acting || isHandingOver else { return }
        guard isDirty || now >= nextShareAt else { return }
        isDirty = false
        nextShareAt = now + settings.decideEvery
        if leadership == .acting {
            state.revision += 1
            state.at = now
            state.engine = engine.state
        }
        effects.insert(.share(state), at: 0)
    }

    /// Limits all stored times to the present after the clock was set back, so that no wait becomes
    /// longer than it would be now.
    mutating func forgetFuture() {
        let now = now
        mapTimes { min($0, now) }
    }

    /// Shifts all stored times by a gap in which `advance` was not called, so that a suspended
    /// process or a clock that was set ahead shortens no wait. Another scaler may have taken over
    /// in the meantime, so this one stops acting.
    mutating func skip(_ gap: Duration) {
        mapTimes { $0 + gap }
        var known = engine.state
        known.mapTimes { $0 + gap }
        engine.resume(known)
        if leadership == .acting { noteUnwatched() }
        stopActing()
    }

    private mutating func mapTimes(_ map: (Moment) -> Moment) {
        for index in state.instances.indices { state.instances[index].mapTimes(map) }
        for id in works.keys { works[id]?.mapTimes(map) }
        for index in state.versions.indices { state.versions[index].mapTimes(map) }
        state.failedAt = state.failedAt.map(map)
        lowerHeardAt = lowerHeardAt.map(map)
        if let asked = listing?.askedAt { listing?.askedAt = map(asked) }
        if let asked = openList?.askedAt { openList?.askedAt = map(asked) }
        silentSince = silentSince.map(map)
        alarms.mapTimes(map)
        failedServers.mapTimes(map)
        actingSince = actingSince.map(map)
        recordedAt = recordedAt.map(map)
        if case .preparing(let since) = leadership { leadership = .preparing(since: map(since)) }
        handOverUntil = handOverUntil.map { min(map($0), now + settings.yieldFor) }
        nextShareAt = min(map(nextShareAt), now + settings.decideEvery)
        nextDecisionAt = min(map(nextDecisionAt), now + settings.decideEvery)
        nextListAt = min(map(nextListAt), now + settings.listEvery)
    }
}
