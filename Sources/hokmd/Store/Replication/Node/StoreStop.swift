internal import ClusterModel
internal import Core
internal import StoreMessages

/// Decides when a draining replica may stop. It may stop when another disk has replaced it. If the cluster can't
/// continue without it, it may stop when the servers have stored the exact state of their rooms.
enum StoreStop: Equatable {
    case running
    /// Another disk stays. Only the caller limits this wait, since a resync can take minutes.
    case awaitingDisk
    case awaitingServers(until: Instant)
    case over

    /// Servers that stop too take a view and a commit.
    private static let serversAwaitedMax = Duration.seconds(3)

    var deadline: Instant? {
        if case .awaitingServers(let until) = self { until } else { nil }
    }
    var isLast: Bool { deadline != nil || self == .over }

    mutating func advance(in view: View?, _ primary: Primary?, in turn: inout StoreTurn) {
        guard self != .running, self != .over else { return }
        // Without a server, no message reaches another disk. Until a running replica is known to have
        // every commit, any disk may be the one that a recovery continues from.
        guard let view, let list = view.store,
            list.replica(turn.own.id) != nil
                || !list.replicas.contains(where: turn.roster.isCurrent),
            !turn.roster.servers(for: turn.own.id, in: view).isEmpty
        else {
            self = .over
            return
        }
        guard !Self.canGoOn(list, in: view, turn) else {
            self = .awaitingDisk
            return
        }
        let until = deadline ?? turn.now + Self.serversAwaitedMax
        // No server has a room during an import. If too few disks are left, an earlier stop has stored the rooms.
        let disks = turn.roster.disks(in: view).filter { turn.roster.nodes[$0]?.status != .left }
        let isUseless = view.awaitsImport || disks.count < list.minimum
        self = until <= turn.now || isUseless ? .over : .awaitingServers(until: until)
        let hasAllRooms = turn.links.servers.allSatisfy {
            $0.hasStopped || $0.hasFlushed && !turn.roster.isLeaving($0.instance.id)
                // Only the primary receives the last command of this node's server, which has parked.
                || primary == nil && $0.instance.id == turn.own.id
        }
        guard let primary else {
            if hasAllRooms, list.replicas.first.map({ turn.roster.isLeaving($0.node) }) != true {
                self = .over
            }
            return
        }
        guard hasAllRooms, !primary.hasCommands else { return }
        for each in list.replicas.dropFirst() { turn.send(.closed, to: each.node) }
        self = .over
    }

    /// Whether the nodes that stay can choose views and commit.
    private static func canGoOn(_ list: StoreView, in view: View, _ turn: borrowing StoreTurn)
        -> Bool
    {
        let roster = turn.roster
        let heirs = roster.disks(in: view).filter { $0 != turn.own.id && roster.isWorking($0) }
        let machinesMin = roster.hasShrunk(in: view) ? 1 : list.minimum
        // The only voter hands its vote to one of these disks.
        let keepsQuorum = view.voters.members.count == 1 || roster.keepsQuorum(of: view)
        return turn.seesMajority && keepsQuorum && roster.machineCount(of: heirs) >= machinesMin
    }
}
