internal import Core

/// Decides, from one node's evidence, when a new lineage begins, and when a node abandons its own lineage.
struct Founding {
    let configuration: ViewMachine.Configuration
    let evidence: Evidence
    let now: Instant

    private var plan: ViewPlan { ViewPlan(evidence: evidence, now: now) }

    /// The first view of a cluster that the configured founders begin; nil while some are missing. A member
    /// that has a view will send it, so its presence ends all founding.
    func firstView(using generator: inout some RandomNumberGenerator) -> View? {
        let present = evidence.present
        guard configuration.founders > 0, present.count >= configuration.founders,
            present.allSatisfy({ $0.metadata.lineage == 0 })
        else { return nil }
        return plan.founding(lineage: Self.newLineage(using: &generator))
    }

    /// The first view at a node that has lost its view, after an operator has declared the votes of all
    /// former members lost.
    ///
    /// - Parameter notBefore: gives the former members time to return.
    func firstView(
        without lost: Set<NodeID>, notBefore: Instant,
        using generator: inout some RandomNumberGenerator
    ) -> Result<View, RecoveryRefusal> {
        let former = configuration.formerMembers
        guard !former.isEmpty else { return .failure(.noCluster) }
        let alive = evidence.present.filter { $0.metadata.lineage != 0 }.map(\.id)
        guard alive.isEmpty else { return .failure(.alive(alive)) }
        guard lost.isSuperset(of: former) else {
            return .failure(.unconfirmed(missing: former.sorted()))
        }
        guard now >= notBefore else { return .failure(.tooEarly(now.duration(to: notBefore))) }
        let first = plan.founding(lineage: Self.newLineage(using: &generator))
        return first.map { .success($0) } ?? .failure(.cannotVote)
    }

    /// The view that founds the cluster again, if it can't ever choose one without the ended servers and no
    /// other member is present. In a view that release 0.1.0 stored, launched servers can be most voters.
    ///
    /// The new view gets a lineage of its own. If another node still has a later view of the old
    /// cluster, the two clusters stay separate, and no room runs in both.
    func refounded(
        _ view: View, by own: VoterID, without ended: Set<NodeID>,
        using generator: inout some RandomNumberGenerator
    ) -> View? {
        guard configuration.founders == 1, evidence.presentIDs == [own.node],
            !view.voters.isQuorum({ $0 == own }),
            view.voters.members.allSatisfy({ $0 == own || ended.contains($0.node) })
        else { return nil }
        let planned = plan.next(after: view) ?? view
        return View(
            number: view.number + 1, lineage: Self.newLineage(using: &generator),
            servers: planned.servers, voters: Voters([own]), store: planned.store)
    }

    /// Whether the view's cluster has only one node, apart from the servers that this one has launched.
    /// Such a cluster gives way to a larger one of its name and key.
    func isAlone(_ view: View) -> Bool {
        let members = evidence.present.filter { $0.metadata.lineage == view.lineage }.map(\.id)
        let listed = view.voters.members.map(\.node) + (view.store?.replicas.map(\.node) ?? [])
        return Set(members + listed).count { !evidence.isLaunched($0) } <= 1
    }

    private static func newLineage(using generator: inout some RandomNumberGenerator) -> UInt64 {
        .random(in: GossipLimits.lineageMin...(.max), using: &generator)
    }
}
