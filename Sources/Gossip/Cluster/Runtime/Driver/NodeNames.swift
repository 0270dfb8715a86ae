internal import Core

/// The names of present and former members. A view has only ids, and may list nodes that this node
/// has not met since its start.
struct NodeNames {
    private(set) var byID: [NodeID: String] = [:]

    init(_ names: [String]) { _ = insert(names, keeping: { [] }) }

    /// Returns whether one of the names is new. An id is the hash of its name, so a damaged name
    /// never replaces a correct one.
    ///
    /// - Parameter needed: the nodes whose names stay if there are too many.
    mutating func insert(_ names: [String], keeping needed: () -> Set<NodeID>) -> Bool {
        let count = byID.count
        for name in names where name.utf8.count <= GossipLimits.nameBytesMax {
            byID[NodeID(name: name)] = name
        }
        let hasGrown = byID.count > count
        if byID.count > GossipLimits.membersMax {
            let needed = needed()
            byID = byID.filter { needed.contains($0.key) }
        }
        return hasGrown
    }
}

extension GossipDriver {
    func name(of id: NodeID) -> String { swim.table[id]?.member.name ?? names.byID[id] ?? "\(id)" }

    /// Returns whether one of the names is new.
    func remember(_ new: [String]) -> Bool {
        let isNew = names.insert(new) {
            Set(swim.table.entries.map(\.member.id)).union(views.view?.nodes ?? [])
        }
        if isNew { publisher.isChanged = true }
        return isNew
    }

    /// Sends the names of the view's absent nodes, which gossip does not spread.
    func sendMissingNames(to targets: [NodeID], now: Instant) {
        let missing = (views.view?.nodes ?? []).sorted().compactMap { id in
            swim.table[id]?.member.status.isPresent == true ? nil : names.byID[id]
        }
        guard !missing.isEmpty else { return }
        for target in targets where target != swim.own.id {
            messages.send(Envelope.names(missing).bytes, to: target, by: &swim, now: now)
        }
    }
}
