/// Decides, from one node's evidence, the `StorePhase` of the next view.
struct ImportPlan {
    let view: View
    let evidence: Evidence

    /// False while a node of an earlier release may still use the files that an import would read. A node
    /// that has just started can't tell that before gossip shows it a quorum.
    var mayBegin: Bool {
        let members = evidence.present.filter { evidence.mayTakePart($0, in: view) }
        return view.voters.isQuorum { evidence.isPresent($0.node) }
            && members.allSatisfy(\.metadata.canLink)
    }

    /// Nil if the next view has no store yet. Only the primary's request ends an import.
    func nextPhase(with change: StoreChange?) -> StorePhase? {
        switch view.store?.phase {
        case nil: return mayBegin ? .importing : nil
        case .importing:
            guard case .replicas(let request) = change, request.endsImport else {
                return .importing
            }
            return .inUse
        case .inUse: return .inUse
        }
    }
}
