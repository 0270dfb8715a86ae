internal import Core
internal import DequeModule
internal import Game
internal import Gossip
internal import Link
internal import RoomMessages

/// A server's place in its cluster: the present and past views, and its connections to the others.
struct ClusterStatus {
    var own: ServerInstance
    /// Servers that drain according to gossip, whether they are in the view or not.
    var draining: Set<ServerInstance> = []
    /// Without a majority of the voters, the other servers may have installed newer views.
    var seesMajority = true
    /// The members that do not answer. A suspected voter still counts for `seesMajority`.
    var silent: Set<NodeID> = []
    private(set) var map: ServerMap
    private(set) var history: ViewHistory
    private(set) var replicated = ReplicationState()
    private var connected: Set<ServerInstance> = []
    /// When the connection to each server was lost.
    private(set) var lostAt: [ServerInstance: Instant] = [:]
    /// The views that were replaced within the time for which a room waits for a copy, the oldest first.
    private var replaced: Deque<(number: UInt64, at: Instant)> = []

    init(own: ServerInstance, replicas: Int, wasSingleNode: Bool) {
        self.own = own
        map = ServerMap(replicas: replicas)
        history = ViewHistory(wasSingleNode: wasSingleNode)
    }

    var isInView: Bool { map.contains(own) }
    var others: [ServerInstance] { map.servers.filter { $0 != own } }

    /// Whether this server runs the room by the current view.
    func isOwner(of room: RoomCode) -> Bool {
        map.owner(of: PlacementKey(code: room.number)) == own.id && isInView
    }

    /// Whether this server would know of the room if there were one. A server that missed its own
    /// removal does not: it is not connected to the server that would run the room now. Several
    /// servers that are cut off together do not either: they suspect a majority of the voters
    /// before that can have removed them.
    func canConfirmAbsence(_ code: RoomCode) -> Bool {
        seesMajority
            && (silent.isEmpty || map.view?.voters.isQuorum { !silent.contains($0.node) } == true)
            && map.holders(of: code).allSatisfy { $0 == own || isConnected($0) }
    }

    func isConnected(_ server: ServerInstance) -> Bool { connected.contains(server) }

    /// Sends a newly connected server what it may have missed about views.
    mutating func connect(_ server: ServerInstance, in turn: inout RoomsTurn) {
        connected.insert(server)
        lostAt[server] = nil
        if hasAnnouncedView { turn.send(.replicated, to: server) }
        requestMissingViews(from: server, in: &turn)
        history.restartWait(now: turn.now)
    }

    mutating func disconnect(_ server: ServerInstance, now: Instant) {
        if connected.remove(server) != nil { lostAt[server] = now }
    }

    // MARK: Views

    mutating func install(_ view: View, now: Instant) {
        invariant(view.number > map.number, "view numbers rise")
        let before = map.servers
        if map.number > 0 { replaced.append((map.number, now)) }
        while let first = replaced.first,
            now - first.at > RoomSettings.newestCopyWaitMax || replaced.count > ServerMap.keptMax
        {
            replaced.removeFirst()
        }
        // Fetched views outlast the next view, in which the copy is offered again.
        map.keptFrom = min(replaced.first?.number ?? .max, exchange(&map.neededFrom, with: .max))
        map.learn(view)
        // No room is taken over so long after a loss.
        lostAt = lostAt.filter { now - $0.value <= RoomSettings.newestCopyWaitMax }
        history.installed(map, after: before, now: now)
        history.updateMissing(in: map, now: now)
        replicated.forget(before: map.kept.lowerBound)
    }

    var hasAnnouncedView: Bool { replicated.hasAnnounced(map.number, by: own) }

    /// Records that a server has taken over its rooms, and that their successors hold them.
    mutating func viewIsReplicated(by server: ServerInstance) {
        replicated.announced(map.number, by: server, among: map.servers)
    }

    /// Fetches the views since a copy's validation. Without them, the copy would be possibly stale.
    mutating func require(viewsAfter validated: UInt64, in turn: inout RoomsTurn) {
        guard validated < map.neededFrom - 1 else { return }
        let before = map.missing
        map.neededFrom = validated + 1
        guard map.missing != before else { return }
        history.updateMissing(in: map, now: turn.now)
        requestMissingViews(in: &turn)
    }

    /// Also asks the servers outside of the view. One that has just restarted may be the only one with them.
    func requestMissingViews(in turn: inout RoomsTurn) {
        for peer in connected.sorted() { requestMissingViews(from: peer, in: &turn) }
    }

    private func requestMissingViews(from peer: ServerInstance, in turn: inout RoomsTurn) {
        guard isConnected(peer), let missing = map.missing else { return }
        turn.send(.viewsRequested(from: missing.lowerBound, through: missing.upperBound), to: peer)
    }

    func send(_ views: [View], to peer: ServerInstance, in turn: inout RoomsTurn) {
        // A past view's store is of no use to the peer.
        let views = views.prefix(PeerFrame.viewsMax).map {
            View(number: $0.number, lineage: $0.lineage, servers: $0.servers, voters: $0.voters)
        }
        // Sent first, so that the peer never has a view without knowing whether it was replicated.
        let numbers = views.map(\.number).filter(replicated.replicatedViews.contains)
        if !numbers.isEmpty { turn.send(.replicatedViews(numbers), to: peer) }
        if !views.isEmpty { turn.send(.views(views), to: peer) }
    }

    mutating func learn(replicated views: [UInt64]) {
        replicated.learn(views.filter(map.kept.contains))
    }

    /// Handles the answer to a request, which has only some of the missing views.
    mutating func learn(_ views: [View], from peer: ServerInstance, in turn: inout RoomsTurn) {
        let before = map.missing
        for view in views where view.number < map.number {
            map.learn(view)
            history.learned(view, in: map, now: turn.now)
        }
        history.updateMissing(in: map, now: turn.now)
        if map.missing != before { requestMissingViews(from: peer, in: &turn) }
    }

    /// A server of the view that has no link may have the missing views, and can't send them.
    mutating func endWaitForViews(now: Instant) -> Bool {
        guard history.endWait(now: now) else { return false }
        guard others.allSatisfy(isConnected) else {
            history.restartWait(now: now)
            return false
        }
        // No server has the older views, and they say nothing about other rooms.
        map.keptFrom = min(map.keptFrom, exchange(&map.neededFrom, with: .max))
        if map.missing == nil { history.updateMissing(in: map, now: now) }
        return true
    }
}
