internal import Core

/// The view that this node would propose next. It is computed again only when the evidence has changed.
struct PlannedView: Sendable {
    /// Nil if this node has nothing to propose.
    var view: View?
    /// The requested change that `view` contains.
    var change: StoreChange?
    /// Whether the evidence or the current view has changed since.
    var isStale = true
    /// When the evidence changes without any new event.
    var deadline = Instant.never

    /// The planned view with the voters of the current one. Nil if nothing else changes or was requested.
    func keepingVoters(of current: View) -> View? {
        guard let view,
            view.servers != current.servers || view.store != current.store || change != nil
        else { return nil }
        return View(
            number: view.number, lineage: view.lineage, servers: view.servers,
            voters: current.voters, store: view.store)
    }

    /// Whether something waits for the planned view, so that it should not wait for further changes.
    ///
    /// Rooms wait for a server's removal, and commits for a change of the replicas. A voter that stops
    /// waits for its replacement, and a new node for its vote and for its configuration.
    func isUrgent(after current: View) -> Bool {
        guard let view else { return false }
        return change != nil || view.voters != current.voters
            || view.store?.replicas != current.store?.replicas
            || view.configuration != current.configuration
            || current.servers.contains { view.server($0.id) == nil }
    }
}

extension PlannedView {
    /// - Parameter hasAccepted: whether this voter has accepted a proposal for the next view.
    init(at node: Standpoint, requested: StoreChange?, hasAccepted: Bool) {
        let current = node.view
        let planning = ViewPlan(evidence: node.evidence, now: node.now)
        self.init(
            change: requested.flatMap { node.replicaPlan.permits($0) ? $0 : nil }, isStale: false,
            deadline: planning.deadline(for: current))
        guard node.canVote, current.voters.contains(node.voterID) else { return }
        view = planning.next(after: current, with: change)
        // The disk of a voter may hang unnoticed, so fewer voters are proposed by one that stays: a proposer
        // writes its promise. If none stays, the new voters prove their disks by confirming the view.
        if let view, view.voters.members.count < current.voters.members.count,
            !view.voters.contains(node.voterID),
            view.voters.members.contains(where: current.voters.contains)
        {
            self.view = keepingVoters(of: current)
        }
        // An accepted view may have been chosen, and may have other voters. Unless its round is finished,
        // the former voters could take themselves for the majority while the new ones go on.
        if view == nil, hasAccepted {
            view = View(
                number: current.number + 1, lineage: current.lineage, servers: current.servers,
                voters: current.voters, store: current.store)
        }
    }
}
