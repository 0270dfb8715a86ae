internal import ClusterModel
internal import Core
internal import StoreMessages

/// Decides when a replica that drains may stop: when another disk has its place or, for the last
/// replicas, when the servers have stored their rooms exactly.
enum StoreStop: Equatable {
    case running
    /// Another disk stays. Only the caller limits this wait, since a refill can take minutes.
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
        let hasHeir = turn.roster.disks(in: view).contains {
            $0 != turn.own.id && turn.roster.isPresent($0) && !turn.roster.isLeaving($0)
        }
        guard !hasHeir || !turn.seesMajority else {
            self = .awaitingDisk
            return
        }
        let until = deadline ?? turn.now + Self.serversAwaitedMax
        // No server has a room during an import.
        self = until <= turn.now || view.awaitsImport ? .over : .awaitingServers(until: until)
        let hasAllRooms = turn.links.servers.allSatisfy {
            $0.hasStopped || $0.hasFlushed && !turn.roster.isLeaving($0.instance.id)
        }
        guard hasAllRooms, primary?.hasCommands == false else { return }
        for each in list.replicas.dropFirst() { turn.send(.closed, to: each.node) }
        self = .over
    }
}
