internal import Core
internal import DequeModule
internal import Link
internal import RoomMessages

/// The links of a server to all other servers, with the frames that wait for the end of the turn.
struct PeerTable {
    private var peers: [NodeID: PeerLinks] = [:]
    private var outgoing = OutgoingFrames<ServerInstance, PeerFrame>()
    /// Servers whose links are closed at the end of the turn.
    private var closing: [ServerInstance] = []

    /// The instance of a node to which both links are up, if there is one.
    func connectedServer(_ node: NodeID) -> ServerInstance? {
        guard let links = peers[node], links.isConnected else { return nil }
        return links.server
    }

    func dialledLinks(to isWanted: (NodeID) -> Bool) -> [LinkID] {
        peers.compactMap { isWanted($0) ? $1.dialled : nil }.sorted { $0.rawValue < $1.rawValue }
    }

    /// Adds a link, and forgets the links to any other instance of its node.
    ///
    /// - Returns: the batches that arrived early if both links are up now, else nil.
    mutating func add(_ link: ServerLink) -> [FrameBatch<PeerFrame>]? {
        let node = link.peer.id
        if peers[node]?.server != link.peer { peers[node] = PeerLinks(server: link.peer) }
        peers[node]?.add(link.id, link.direction)
        return connectedServer(node) == nil ? nil : peers[node]?.takeEarlyBatches()
    }

    /// - Returns: the server that was connected until now, if any.
    mutating func remove(_ link: ServerLink) -> ServerInstance? {
        let node = link.peer.id
        let server = connectedServer(node)
        guard var links = peers[node], links.remove(link.id) else { return nil }
        peers[node] = links.isEmpty ? nil : links
        return server
    }

    /// - Returns: what to do with the batch, and its sender; nil if the link was replaced.
    mutating func receive(
        _ batch: FrameBatch<PeerFrame>, on link: LinkID, from node: NodeID
    ) -> (PeerLinks.Reception, ServerInstance)? {
        guard let index = peers.index(forKey: node), peers.values[index].accepted == link else {
            return nil
        }
        let server = peers.values[index].server
        return (peers.values[index].receive(batch), server)
    }

    mutating func send(_ frame: PeerFrame, to peer: ServerInstance) {
        outgoing.append(frame, for: peer)
    }

    mutating func closeAfterFlush(_ peer: ServerInstance) { closing.append(peer) }

    /// Sends the frames of this turn, as one batch per server. Frames for a server that is not
    /// connected are dropped: `RoomManager` resends what it needs when it connects.
    mutating func flush(view: UInt64, effects: inout Deque<RoomServerEffect>) {
        for (peer, frames) in outgoing.take() {
            guard let links = peers[peer.id], links.server == peer, links.isConnected,
                let link = links.dialled
            else { continue }
            effects.append(.sendToPeer(FrameBatch(view: view, frames: frames), peer, on: link))
        }
        while let peer = closing.popLast() {
            guard let links = peers[peer.id], links.server == peer else { continue }
            for case let link? in [links.dialled, links.accepted] {
                effects.append(.closeLink(link, reason: "too many frames at once"))
            }
        }
    }
}
