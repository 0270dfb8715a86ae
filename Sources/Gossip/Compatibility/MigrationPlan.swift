internal import Core

/// Whether the store or the keepers of release 0.3.0 have the cluster's data. A *migration* moves it
/// between them (docs/decisions/migration.md).
public enum StorePhase: UInt8, Sendable, CaseIterable {
    case inUse
    /// The store is in use, but no view has had a server yet. So it has neither rooms nor results.
    case unused
    /// The keepers are in use, and their data is being copied to the store.
    case entering
    /// The store is in use, and its data is being copied to the keepers.
    case leaving
}

extension View {
    /// Whether rooms and results go to the store, and come from there.
    public var usesStore: Bool { store != nil && store?.phase != .entering }
    public var isMigrating: Bool { store?.phase == .entering || store?.phase == .leaving }
    /// Whether keepers and ledgers run.
    public var hasKeepers: Bool { store == nil || isMigrating }
}

extension Metadata {
    /// Whether the cluster must not use the store while this node is a member.
    public var needsKeepers: Bool { holdsKeepers || canLink && !capabilities.contains(.store) }
}

/// Decides, from one node's evidence, when a migration begins and when it is called off.
///
/// Neither changes which side is in use, so a wrong decision loses nothing. Only the primary's
/// request ends a migration.
struct MigrationPlan {
    let view: View
    let evidence: Evidence
    let now: Instant

    /// In this time an operator installs another release on a stopped node.
    private static let returnAwaited = Duration.seconds(600)

    /// When the absent members that need the keepers are no longer waited for.
    var earliestStart: Instant {
        guard view.store == nil, evidence.member(evidence.own)?.metadata.needsKeepers == false
        else {
            return .never
        }
        return evidence.lastContact(withAny: needsKeepers)?.advanced(by: Self.returnAwaited)
            ?? .origin
    }

    /// Nil if the next view, which has these servers, has no store.
    func nextPhase(with change: StoreChange?, servers: [View.Server]) -> StorePhase? {
        guard let store = view.store else {
            return change == nil && !servers.isEmpty && mayEnter ? .entering : nil
        }
        let areKeepersNeeded = evidence.present.contains(where: needsKeepers)
        switch (store.phase, change) {
        case (.entering, .recovery): return nil
        case (.entering, _) where areKeepersNeeded: return nil
        case (.entering, .replicas(let request)) where request.endsMigration: return .inUse
        case (.entering, _): return store.replicas.allSatisfy(stays) ? .entering : nil
        case (.leaving, .replicas(let request)) where request.endsMigration: return nil
        case (.unused, _): return areKeepersNeeded ? nil : servers.isEmpty ? .unused : .inUse
        case (.inUse, _), (.leaving, _):
            return !areKeepersNeeded ? .inUse : store.replicas.isEmpty ? nil : .leaving
        }
    }

    /// A node that gossip does not know may run either release.
    private var mayEnter: Bool {
        guard earliestStart <= now, view.nodes.allSatisfy(evidence.isPresent) else { return false }
        let founded = ReplicaPlan(view: view, evidence: evidence, now: now).next(with: nil)
        return !founded.replicas.isEmpty && !evidence.present.contains(where: needsKeepers)
    }

    private func needsKeepers(_ member: Member) -> Bool {
        member.metadata.needsKeepers && [0, view.lineage].contains(member.metadata.lineage)
    }

    /// Starting again is simpler than any repair of a store that is not in use.
    private func stays(_ replica: StoreView.Replica) -> Bool {
        let server = View.Server(id: replica.node, instance: replica.instance)
        return !evidence.isGone(server, from: view, now: now)
            && evidence.member(replica.node)?.metadata.state != .draining
    }
}
