internal import Provisioners

/// Determines from the cluster and the provisioner's lists whether an action took effect. The
/// answer to a call proves nothing.
struct ActionEvidence {
    let members: [String: ClusterState.Server]
    let inventory: Inventory

    /// Whether the cluster or the provisioner's list shows that the action was carried out.
    func isVisible(_ pending: PendingAction) -> Bool {
        let id = InstanceID(pending.action.id.subject)
        let member = members[id.name]
        switch pending.action.id.kind {
        case .launch:
            // No name is used twice, so a member of this name is the requested server.
            if member != nil { return true }
            guard case .accepted(let since) = pending.stage, let listing = inventory.listing else {
                return false
            }
            return listing.requestedAt >= since && listing.has(id)
        case .drain: return member?.state == .draining || member?.state == .left
        case .terminate:
            guard inventory.absences[id, default: 0] >= 1, member?.state.isPresent != true else {
                return false
            }
            // If the provisioner never listed the server, its absence from the list proves nothing.
            return member?.state == .left || inventory.everListed.contains(id)
        case .rollBack: return true
        }
    }

    /// The reason why the scaler can't tell how an action ended.
    func missingProof(of id: ScalerAction.ID) -> String {
        let isPresent = members[id.subject]?.state.isPresent ?? false
        let isListed = inventory.lists(InstanceID(id.subject))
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
