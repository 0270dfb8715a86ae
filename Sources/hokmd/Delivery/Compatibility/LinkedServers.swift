internal import Core
internal import Game
internal import Gossip
internal import Link

/// The servers that a ledger is linked to, and the frames of this turn for them.
struct LinkedServers {
    private struct Server {
        let link: LinkID
        let node: NodeID
        var announced: LedgerStatus?
        var frames: [LedgerFrame] = []
    }

    var view: View? { didSet { placement = view.map { Rendezvous($0) } } }
    private var placement: Rendezvous?
    private var servers: [Server] = []
    private var nextAnnouncement = Milliseconds.min
    /// When a new head is announced.
    private(set) var deadline: Milliseconds?

    /// Each announcement of a head makes all other ledgers ask for changes.
    private static let headInterval: Milliseconds = 250

    func has(_ link: LinkID) -> Bool { servers.contains { $0.link == link } }

    mutating func linkUp(_ link: LinkID, to node: NodeID) {
        linkDown(link)
        servers.append(Server(link: link, node: node))
    }

    mutating func linkDown(_ link: LinkID) { servers.removeAll { $0.link == link } }

    mutating func send(_ frame: LedgerFrame, on link: LinkID) {
        guard let index = servers.firstIndex(where: { $0.link == link }) else { return }
        servers[index].frames.append(frame)
    }

    mutating func send(_ frame: LedgerFrame, toOwnerOf room: RoomCode) {
        let owner = placement?.owner(of: PlacementKey(code: room.number))
        if let server = servers.last(where: { $0.node == owner }) { send(frame, on: server.link) }
    }

    /// Drops the frames of a turn that has failed. The status follows, at which servers ask again.
    mutating func discardFrames() {
        for index in servers.indices {
            (servers[index].frames, servers[index].announced) = ([], nil)
        }
    }

    mutating func takeEffects(announcing status: LedgerStatus, now: Milliseconds) -> [LedgerEffect]
    {
        let isHeadDue = nextAnnouncement <= now
        var effects: [LedgerEffect] = []
        deadline = nil
        for index in servers.indices {
            var (server, frames) = (servers[index], servers[index].frames)
            if server.announced != status {
                server.announced?.head = status.head
                if isHeadDue || server.announced != status {
                    frames.insert(.status(status), at: 0)
                    servers[index].announced = status
                    if isHeadDue { nextAnnouncement = now + Self.headInterval }
                } else {
                    deadline = nextAnnouncement
                }
            }
            servers[index].frames = []
            guard !frames.isEmpty else { continue }
            effects.append(
                .send(FrameBatch(view: view?.number ?? 0, frames: frames), on: server.link))
        }
        return effects
    }
}
