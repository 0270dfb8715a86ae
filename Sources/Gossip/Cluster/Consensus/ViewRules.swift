internal import Core

/// What must be true of the view that follows another.
///
/// A node decodes only views that are well-formed (`View.isWellFormed`). A voter agrees only to a valid
/// next view (`mayFollow`) whose removals its own evidence supports (`voterAgrees`).
///
/// A quorum of the voters of view n chooses view n + 1, by single-decree Paxos (`ViewMachine`). So a
/// cluster has at most one view for each number, and a view never changes. The view number of a
/// running node never decreases (`mayReplace`). This is invariant V1 of docs/architecture.md.
enum ViewRules {
    /// The next view has the next number and belongs to the same cluster. It keeps a store, and one
    /// that it gains is not in use yet.
    static func mayFollow(_ next: View, after view: View) -> Bool {
        next.number == view.number + 1 && next.lineage == view.lineage
            && (view.store == nil ? next.awaitsImport : next.store != nil)
            && !view.servers.contains { returnsToWarming($0, in: next) }
    }

    /// A server that has served owns rooms, so it must not return to warming.
    private static func returnsToWarming(_ server: View.Server, in next: View) -> Bool {
        guard server.state != .warming, let listed = next.server(server.id) else { return false }
        return listed.instance == server.instance && listed.state == .warming
    }

    /// Whether a voter agrees that `proposal` follows `view`. This stops a wrong suspicion: by the voter's own
    /// evidence, each removed server must be gone or excluded for its broken links, no added one may be excluded.
    /// The proposer's evidence is enough for the voters, since their number falls only by an operator's command. No
    /// incompatible node may enter. `ReplicaPlan` checks the replicas, and `ImportPlan` a first store.
    static func voterAgrees(
        to proposal: View, after view: View, with change: StoreChange? = nil, evidence: Evidence,
        now: Instant
    ) -> Bool {
        guard mayFollow(proposal, after: view) else { return false }
        if view.store == nil, proposal.store != nil,
            !ImportPlan(view: view, evidence: evidence).mayBegin
        {
            return false
        }
        if let store = proposal.store,
            !ReplicaPlan(view: view, evidence: evidence, now: now).agrees(to: store, with: change)
        {
            return false
        }
        let excluded = evidence.excludedServers(after: view)
        for server in view.servers where proposal.server(server.id)?.instance != server.instance {
            guard excluded.contains(server.id) || evidence.isGone(server, from: view, now: now)
            else { return false }
        }
        if excluded.contains(where: { view.server($0) == nil && proposal.server($0) != nil }) {
            return false
        }
        let addedServers = proposal.servers.map(\.id).filter { view.server($0) == nil }
        let addedVoters = proposal.voters.members.map(\.node).filter { !view.voters.contains($0) }
        return !(addedServers + addedVoters).contains { evidence.isIncompatible($0, in: view) }
    }

    /// A node replaces its view only by a later one of the same cluster. It may skip numbers. The
    /// exceptions are a node that founds its cluster again (`Founding.refounded`), and a recovery.
    static func mayReplace(_ current: View?, by chosen: View) -> Bool {
        guard let current else { return chosen.number > 0 }
        return chosen.number > current.number && chosen.lineage == current.lineage
    }
}
