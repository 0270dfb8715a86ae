internal import Core
internal import Game
internal import Gossip
internal import Rooms
internal import Simulation

/// Checks what becomes of rooms that outlive their servers (docs/decisions/durability.md).
///
/// Each version that a server shows is a *promise* of the stores within its reach. A restored room
/// must keep the promises of all stores that are intact and within reach again. If none of these has
/// promised the latest version, the room is *excused*: its players may see it go back.
final class RestoreOracle {
    typealias State = TableState

    private struct Promise {
        let state: State
        let version: UInt64
        let at: Instant
        /// Whether a crash may cost no move.
        var isExact: Bool
        /// Whether each store that the server was linked to had crashed already.
        let followsCrash: Bool
    }

    private struct Room {
        var latest: Promise?
        var promises: [SimulatedStore.Contents: Promise] = [:]
        /// The stores that have promised `latest`.
        var informed: [SimulatedStore.Contents] = []
        var deleted: Set<SimulatedStore.Contents> = []
        var seenDeals: Set<[CardSet]> = []
        /// The epoch of the latest restore, and the newest version that was shown before it.
        var restored: (epoch: UInt64, after: UInt64)?
        var hasEnded = false
        var isExcused = false
        /// Whether the room was restored on another history, so that its sessions start again.
        var hasJumped = false
    }

    /// The players own this object.
    private unowned let clients: SimulatedPlayers
    private var rooms: [UInt64: Room] = [:]
    /// The nodes whose keepers have begun a clean stop, and have not started again.
    var stoppedKeepers: Set<NodeID> = []

    init(_ clients: SimulatedPlayers) { self.clients = clients }

    // MARK: Events

    func shown(
        _ state: State, at version: UInt64, of status: RoomStatus, isExact: Bool,
        storedIn stores: [SimulatedStore.Contents]
    ) {
        var room = rooms.removeValue(forKey: status.instance) ?? Room()
        defer { rooms[status.instance] = room }
        if let restored = room.restored, status.epoch < restored.epoch {
            return clients.oracle.expect(
                version <= restored.after, .oneOwner,
                """
                \(status.code) was restored in view \(restored.epoch), and \(status.holders[0].id) \
                shows version \(version) of epoch \(status.epoch)
                """)
        }
        // A session may be sent older versions again.
        guard version >= room.latest?.version ?? 0 else { return }
        if let latest = room.latest {
            if state.progress != latest.state.progress { clients.storage.happened(.endOfHand) }
            if !areOfOneHistory(version, latest.version), let deal = state.deal {
                clients.oracle.expect(
                    room.isExcused || !room.seenDeals.contains(deal), .stored,
                    "the new deal of \(status.code) has cards that players have seen")
            }
        }
        if let deal = state.deal { room.seenDeals.insert(deal) }
        let promise = Promise(
            state: state, version: version, at: clients.now, isExact: isExact,
            followsCrash: stores.allSatisfy(hasCrashed))
        (room.latest, room.informed) = (promise, stores)
        for store in stores { room.promises[store] = promise }
    }

    private func hasCrashed(_ contents: SimulatedStore.Contents) -> Bool {
        guard let store = clients.storage.store(with: contents) else { return false }
        return store.keptSince == .never && !stoppedKeepers.contains(store.node.id)
    }

    /// The room has a successor or a late keeper, so its records are checkpoints.
    func allowNewDeal(in instance: UInt64) {
        rooms[instance]?.latest?.isExact = false
    }

    func ended(_ instance: UInt64) {
        rooms[instance]?.hasEnded = true
        clients.storage.happened(.endOfRoom)
    }

    /// A keeper has confirmed the batch with the room's end.
    func deleted(_ instance: UInt64, from store: SimulatedStore.Contents) {
        rooms[instance]?.deleted.insert(store)
    }

    /// A former owner that was never told of the room's takeover has sent its copy to a keeper. If the
    /// room has ended since, it may return: the decision states that limit.
    func sentAgain(_ code: RoomCode, to store: SimulatedStore.Contents) {
        for instance in clients.oracle.instances(of: code) {
            rooms[instance]?.deleted.remove(store)
        }
    }

    func restored(
        _ status: RoomStatus, as state: State, consulting stores: [SimulatedStore.Contents],
        in view: View?
    ) {
        clients.storage.happened(.restore)
        guard var room = rooms[status.instance], let latest = room.latest else { return }
        let stores = stores.filter { clients.storage.store(with: $0) != nil }
        let name = "\(status.code), restored at version \(status.version) after \(latest.version),"
        func expect(_ condition: Bool, _ text: @autoclosure () -> String) {
            clients.oracle.expect(condition, .stored, "\(name) \(text())")
        }
        expect(room.deleted.isDisjoint(with: stores), "had ended")
        expect(
            room.hasEnded || room.isExcused || clients.oracle.mayBeLost(status.instance, in: view),
            "has a holder that is alive")
        for promised in stores.compactMap({ room.promises[$0]?.state }) where !room.isExcused {
            expect(
                promised.progress == state.progress
                    ? state.hakem == promised.hakem
                        // Before a match the number of teams may change.
                        && (state.hakem == nil || promised.score == state.score)
                    : promised.progress.lexicographicallyPrecedes(state.progress),
                "has the match and points \(state.progress) after \(promised.progress)")
        }
        let isContinued = areOfOneHistory(status.version, latest.version)
        let isComplete = isContinued && status.version >= latest.version
        expect(isContinued || room.isExcused || status.version > latest.version, "repeats versions")
        if room.isExcused || room.hasEnded {
            // The last frames of a room wait for no store.
            room.isExcused = true
        } else if stores.contains(where: room.informed.contains) {
            let storage = clients.storage
            let wasStoppedCleanly =
                max(storage.lastCrash, storage.calmSince) < latest.at && !latest.followsCrash
            expect(isComplete || !isContinued, "continues a hand from an older state")
            expect(isComplete || !latest.isExact, "is not exact")
            expect(isComplete || !wasStoppedCleanly, "is not exact after clean stops")
        } else if !isComplete {
            room.isExcused = true
            clients.record(.excused)
        }
        room.hasJumped = room.hasJumped || !isContinued
        room.restored = (status.epoch, latest.version)
        rooms[status.instance] = room
    }

    // MARK: Questions

    func isExcused(_ instance: UInt64) -> Bool { rooms[instance]?.isExcused ?? false }
    func hasJumped(_ instance: UInt64) -> Bool { rooms[instance]?.hasJumped ?? false }

    /// Whether one of these stores must have the room.
    func isStored(_ instance: UInt64, in stores: [SimulatedStore.Contents]) -> Bool {
        guard let room = rooms[instance], !room.hasEnded, !room.isExcused else { return false }
        return stores.contains {
            room.informed.contains($0) && clients.storage.store(with: $0) != nil
        }
    }
}
