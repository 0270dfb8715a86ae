/// Decides, from one node's evidence, the `StorePhase` of the next view.
struct ImportPlan {
    let view: View
    let evidence: Evidence

    /// False while a node of an earlier release may still use the files that an import would read. A node
    /// that has just started can't tell that before gossip shows it a quorum.
    var mayBegin: Bool {
        let members = evidence.present.filter { evidence.mayTakePart($0, in: view) }
        return view.voters.isQuorum { evidence.isPresent($0.node) }
            && members.allSatisfy { $0.metadata.capabilities.contains(.importer) }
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
        case .leaving:
            // Voters of release 0.4.0 would undo any other choice, without end.
            return evidence.present.contains(where: \.metadata.holdsFormerFormat)
                ? .leaving : .inUse
        case .inUse, .unused: return .inUse
        }
    }
}
