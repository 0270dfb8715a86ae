import Policy

/// The progress of an action of the active scaler. A scaler that takes over starts its actions
/// anew, with the same ids.
struct PendingAction: Equatable, Sendable {
    enum Stage: Equatable, Sendable {
        /// It was sent to the audit log.
        case auditing(since: Moment)
        /// The audit log has stored it, so it may be carried out.
        case audited
        case performing(since: Moment)
        /// It failed, and waits for its next attempt.
        case resting(until: Moment, isAudited: Bool)
        /// The request was accepted. The cluster has yet to show whether it took effect.
        case accepted(since: Moment)
    }

    var action: ScalerAction
    var stage: Stage
    /// Where the server runs, according to the provisioner.
    var place = ""
    /// The last reported outcome of this attempt.
    var outcome: ScalerAction.Outcome?

    /// Whether it was ever sent to the provisioner or to the node.
    var wasPerformed: Bool {
        switch stage {
        case .performing, .accepted: true
        case .resting(_, let isAudited): isAudited
        case .auditing, .audited: false
        }
    }

    /// The action as it was last sent. Between two attempts, `action` is already the next one.
    var attempted: ScalerAction {
        guard case .resting(_, isAudited: true) = stage else { return action }
        return ScalerAction(
            action.id, attempt: action.attempt - 1, version: action.version, reason: action.reason)
    }

    /// Whether it waits for the audit log.
    var waitsForAudit: Bool {
        switch stage {
        case .auditing, .resting(_, isAudited: false): true
        case .audited, .performing, .resting, .accepted: false
        }
    }

    mutating func mapTimes(_ map: (Moment) -> Moment) {
        switch stage {
        case .auditing(let since): stage = .auditing(since: map(since))
        case .performing(let since): stage = .performing(since: map(since))
        case .accepted(let since): stage = .accepted(since: map(since))
        // This is accurate enough: a clock that was set back only makes the next attempt earlier.
        case .resting(let until, let isAudited):
            stage = .resting(until: map(until), isAudited: isAudited)
        case .audited: break
        }
    }
}

extension ScalerMachine {
    /// Advances an action by one step: first to the audit log, then to the provisioner or the node.
    /// The caller repeats this until the action took effect. Only one attempt runs at a time.
    ///
    /// - Parameters:
    ///   - repeats: how long after its acceptance an action without visible effect is repeated; nil
    ///     for never.
    ///   - maySend: whether it is still allowed; checked right before each attempt.
    mutating func pursue(
        _ id: ScalerAction.ID, version: String? = nil, reason: String, repeats: Duration?,
        maySend: Bool = true
    ) {
        guard var work = works[id] else {
            let action = ScalerAction(
                id, version: version, reason: Instance.bounded(reason))
            works[id] = PendingAction(action: action, stage: .auditing(since: now))
            effects.append(.audit(action))
            return
        }
        switch work.stage {
        case .auditing(let since):
            guard now - since >= settings.outcomeWithin else { return }
            work.stage = .auditing(since: now)
            effects.append(.audit(work.action))
        case .audited:
            guard maySend else { return }
            send(&work)
        case .performing(let since):
            guard now - since >= settings.outcomeWithin else { return }
            let seconds = Int(settings.outcomeWithin.inSeconds)
            conclude(&work, .unknown("no answer within \(seconds) s"))
            rest(&work, isAudited: true)
        case .resting(let until, let isAudited):
            guard until <= now else { return }
            if !isAudited {
                work.stage = .auditing(since: now)
                effects.append(.audit(work.action))
            } else if maySend {
                send(&work)
            }
        case .accepted(let since):
            guard let repeats, now - since >= repeats else { return }
            conclude(&work, .unknown(missingProof(of: id)))
            rest(&work, isAudited: true)
        }
        works[id] = work
    }

    /// Sends the action, unless too many of its kind are running. Then the next turn tries again.
    private mutating func send(_ work: inout PendingAction) {
        let kind = work.action.id.kind
        guard underWay[kind, default: 0] < ScalerLimits.callsAtOnce else { return }
        underWay[kind, default: 0] += 1
        work.stage = .performing(since: now)
        (work.place, work.outcome) = ("", nil)
        effects.append(.perform(work.action))
        isDirty = true
        switch kind {
        case .launch: counters.launches += 1
        case .drain: counters.drains += 1
        case .terminate: break
        case .rollBack: preconditionFailure("a roll-back is only audited")
        }
    }

    func rest(_ work: inout PendingAction, isAudited: Bool) {
        var wait = settings.retryFirst
        for _ in 1..<min(work.action.attempt, 16) where wait < settings.retryMax { wait *= 2 }
        let before = work.action
        if isAudited {
            work.action = ScalerAction(
                before.id, attempt: before.attempt + 1, version: before.version,
                reason: before.reason)
        }
        work.stage = .resting(until: now + min(wait, settings.retryMax), isAudited: isAudited)
    }

    // MARK: Answers

    package mutating func noteAudited(_ action: ScalerAction.ID, _ isWritten: Bool) {
        guard var work = works[action], case .auditing = work.stage else {
            counters.inputsIgnored += 1
            return
        }
        auditFails = !isWritten
        if isWritten {
            work.stage = action.kind == .rollBack ? .accepted(since: now) : .audited
        } else {
            rest(&work, isAudited: false)
        }
        works[action] = work
    }

    package mutating func noteAnswer(to action: ScalerAction.ID, _ answer: ScalerAction.Answer) {
        guard var work = works[action], case .performing = work.stage else {
            counters.inputsIgnored += 1
            return
        }
        switch answer {
        case .accepted(let place):
            work.place = place
            work.stage = .accepted(since: now)
        case .refused(let reason):
            conclude(&work, .failed(reason))
            rest(&work, isAudited: true)
            if action.kind == .launch { refusals[InstanceID(action.subject)] = reason }
        }
        works[action] = work
    }
}
