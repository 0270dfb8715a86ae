package import Core

extension ClusterSnapshot {
    /// The store's replicas, present or not, with the primary first.
    package var replicas: [NodeID] { view?.store?.replicas.map(\.node) ?? [] }

    package var presentReplicas: [ClusterMember] {
        replicas.compactMap { self[$0] }.filter(\.status.isPresent)
    }

    /// The other disks that stay, and so can take over this node's data.
    package var heirs: [ClusterMember] {
        participants.filter { $0.metadata.hasStoreDisk && $0.state != .draining && $0.id != own.id }
    }
    package var replicaNames: [String] { replicas.map(name) }

    /// A node that is back without its state directory counts too.
    package var absentReplicas: [NodeID] {
        replicas.filter { id in
            self[id].map { !$0.status.isPresent || !$0.metadata.hasStoreDisk } ?? true
        }
    }

    /// The disks that the store still has to copy itself to, so that it is on as many machines as possible.
    package var awaitedReplicas: [NodeID] {
        guard let store = view?.store, store.phase == .inUse else { return [] }
        func machine(_ member: ClusterMember) -> String {
            FailureDomain.machine.name(of: member.metadata) ?? member.name
        }
        let disks = participants.filter { $0.metadata.hasStoreDisk && $0.state != .draining }
        let current = disks.filter {
            store.replicas.contains(.init(node: $0.id, instance: $0.instance, state: .current))
        }
        let machines = Set(current.map(machine))
        guard !machines.isEmpty, machines.count < StoreView.replicasMax else { return [] }
        return disks.filter { !machines.contains(machine($0)) }.map(\.id)
    }

    /// Whether a node posts events to a site, or did until it failed.
    package var hasWebhook: Bool {
        members.contains { $0.metadata.deliversResults && $0.status != .left }
    }
}
