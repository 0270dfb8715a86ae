public import Core
public import Gossip
internal import Logging

extension LinkHub {
    /// Keeps a link to every present server, and to no other node.
    ///
    /// - Parameter excluded: the server of this process, which is reached without a link.
    public func keepLinks(to snapshot: ClusterSnapshot, except excluded: NodeID?) {
        begin(snapshot.own.instance)
        for member in snapshot.members where member.id != excluded {
            if member.status.isPresent, member.modes.contains(.server),
                let address = member.linkAddress
            {
                setPeer(member.id, address)
            } else {
                removePeer(member.id)
            }
        }
    }

    /// Uses the number of this node's newer instance. All links are closed and dialled again,
    /// because peers refuse links from an instance that is not the newest.
    func begin(_ instance: UInt64) {
        guard instance > identity.instance else { return }
        identity.instance = instance
        for connection in Array(connections.values) { connection.end(.closed) }
    }

    /// Tells gossip that a link to a node was established or lost.
    public func report(_ event: LinkEvent, to gossip: GossipService) {
        switch event {
        case .up(let link):
            learn(link.peer.view, at: link.node, by: gossip)
            gossip.heard(link.node)
        case .down(let link, let ending):
            if !ending.isOurs { gossip.hint(link.node) }
        case .frame: break
        }
    }

    /// Fetches a newer view from the node that has it.
    public func learn(_ number: UInt64, at node: NodeID, by gossip: GossipService) {
        if number > view { gossip.newerView(number, at: node) }
    }

    /// Uses the cluster's new keys. If OpenSSL refuses them, the old ones stay in use.
    public func use(_ keyring: Keyring) {
        do throws(TLSError) {
            try update(keyring: keyring)
        } catch {
            logger.error("keys refused for links", metadata: ["reason": "\(error)"])
        }
    }
}
