import Policy

/// Determines the outcome of each action from the cluster and the provisioner's lists. The answer
/// to a call proves nothing.
extension ScalerMachine {
    private static let kinds = [ScalerAction.Kind.launch, .drain, .terminate]

    /// Reports the actions whose effect is visible.
    mutating func concludeVisible() {
        for instance in state.instances {
            for kind in Self.kinds {
                let id = ScalerAction.ID(kind, instance.id.name)
                guard var work = works[id], work.outcome != .done, isVisible(work) else { continue }
                conclude(&work, .done)
                works[id] = work
            }
        }
    }

    /// Reports the actions of an instance that enters its next phase, and removes them.
    mutating func concludePhase(of id: InstanceID, _ reason: String) {
        for kind in Self.kinds {
            guard var work = works.removeValue(forKey: ScalerAction.ID(kind, id.name)) else {
                continue
            }
            if isVisible(work) {
                conclude(&work, .done)
            } else if kind == .launch, case .accepted = work.stage {
                conclude(&work, .failed(reason))
            } else {
                conclude(&work, .unknown(missingProof(of: work.action.id)))
            }
        }
    }

    /// Reports all open actions when this scaler stops acting, since it will not see their results.
    mutating func concludeAll() {
        for id in works.keys.sorted(by: { $0.description < $1.description }) {
            guard var work = works[id] else { continue }
            conclude(
                &work,
                isVisible(work)
                    ? .done : .unknown("this scaler stopped acting before the outcome was visible"))
        }
        works.removeAll()
    }

    /// Reports an attempt once, and a second time if its effect becomes visible later.
    mutating func conclude(_ work: inout PendingAction, _ outcome: ScalerAction.Outcome) {
        guard work.wasPerformed, work.action.id.kind != .rollBack,
            work.outcome == nil || outcome == .done && work.outcome != .done
        else { return }
        work.outcome = outcome
        if work.action.id.kind == .terminate, outcome == .done { counters.terminations += 1 }
        effects.append(.conclude(work.attempted, outcome, place: work.place))
    }

    /// Whether the cluster or the provisioner's list shows that the action was carried out.
    private func isVisible(_ work: PendingAction) -> Bool {
        let id = InstanceID(work.action.id.subject)
        let member = members[id.name]
        switch work.action.id.kind {
        case .launch:
            // No name is used twice, so a member of this name is the requested server.
            if member != nil { return true }
            guard case .accepted(let since) = work.stage, let listing else { return false }
            return listing.askedAt >= since && listing.has(id)
        case .drain: return member?.state == .draining || member?.state == .left
        case .terminate:
            guard absences[id, default: 0] >= 1, member?.state.isPresent != true else {
                return false
            }
            // If the provisioner never listed the server, its absence from the list proves nothing.
            return member?.state == .left || everListed.contains(id)
        case .rollBack: return true
        }
    }

    /// The reason why the scaler can't tell how an action ended.
    func missingProof(of id: ScalerAction.ID) -> String {
        let isPresent = members[id.subject]?.state.isPresent ?? false
        let isListed = listing?.has(InstanceID(id.subject)) ?? false
        return switch id.kind {
        case .launch: "\(id.subject) is neither a member nor in the provisioner's list"
        case .drain: "\(id.subject) has not announced that it drains"
        case .terminate where isListed: "the provisioner still lists \(id.subject)"
        case .terminate where isPresent:
            "\(id.subject) is still a member, and the provisioner does not list it"
        case .terminate:
            "the provisioner never listed \(id.subject), so its process may still run"
        case .rollBack: "nothing was to be carried out"
        }
    }
}
