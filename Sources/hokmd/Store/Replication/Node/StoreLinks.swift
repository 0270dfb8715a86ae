internal import ClusterModel
internal import Core
internal import DequeModule
internal import StoreMessages

/// A node's links to the servers. Only servers accept links, so they also relay the messages between nodes that
/// have disks.
struct StoreLinks {
    struct Server {
        let link: LinkID
        let instance: ServerInstance
        /// The nodes with disks that are linked to it.
        var peers: [NodeID] = []
        /// What it was last told by this node as the primary, in the present view.
        var announced: PrimaryState?
        /// Whether all its rooms are stored exactly, and whether it has stopped.
        var hasFlushed = false
        var hasStopped = false
        fileprivate var frames: [StoreFrame] = []
    }

    var servers: [Server] = []

    func has(_ link: LinkID) -> Bool { servers.contains { $0.link == link } }
    func reaches(_ node: NodeID) -> Bool { servers.contains { $0.peers.contains(node) } }

    mutating func add(_ link: LinkID, to server: ServerInstance) {
        servers.append(Server(link: link, instance: server))
    }

    mutating func beginView() {
        for index in servers.indices {
            servers[index].announced = nil
            servers[index].hasFlushed = false
        }
    }

    /// Whether all rooms are stored exactly. A server that stopped before this view has not taken its rooms
    /// over, so the others need a view without it.
    func isFlushed(_ view: View) -> Bool {
        let owning: View.Server.State =
            view.servers.contains { $0.state == .serving } ? .serving : .draining
        return view.servers.allSatisfy { owner in
            owner.state != owning
                || servers.contains { $0.instance == owner.serverInstance && $0.hasFlushed }
        }
    }

    /// The server of either node saves a hop, so every second attempt takes it.
    func route(from own: NodeID, to node: NodeID, attempt: Int) -> LinkID? {
        let routes = servers.filter { $0.peers.contains(node) }
        guard !routes.isEmpty else { return nil }
        let direct =
            routes.first { $0.instance.id == node } ?? routes.first { $0.instance.id == own }
        guard let direct else { return routes[attempt % routes.count].link }
        let others = routes.filter { $0.link != direct.link }
        return attempt % 2 == 0 || others.isEmpty
            ? direct.link : others[attempt / 2 % others.count].link
    }

    mutating func send(_ frame: StoreFrame, on link: LinkID) {
        guard let index = servers.firstIndex(where: { $0.link == link }) else { return }
        servers[index].frames.append(frame)
    }

    mutating func announce(_ state: PrimaryState) {
        for index in servers.indices where servers[index].announced != state {
            servers[index].announced = state
            servers[index].frames.append(.primary(state))
        }
    }

    mutating func flush(view: UInt64, into effects: inout Deque<StoreEffect>) {
        for index in servers.indices where !servers[index].frames.isEmpty {
            let frames = exchange(&servers[index].frames, with: [])
            effects.append(.send(FrameBatch(view: view, frames: frames), on: servers[index].link))
        }
    }
}
