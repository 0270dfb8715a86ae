internal import Core
internal import Game
internal import Gossip
internal import Ledger
internal import Link
internal import Rooms
internal import Simulation

/// Watches the rooms and the keepers of one server, and tells the `RestoreOracle` what the server
/// has shown, restored and ended, and which stores were within its reach at that time.
final class StorageWatch {
    private struct KeeperLink {
        let id: LinkID
        let node: NodeID
        let contents: SimulatedStore.Contents
        var sent: UInt64 = 0
        var stored: UInt64 = 0
        /// The latest batch when the server began to wait for this keeper; nil while it does not.
        var awaitedFrom: UInt64?
        /// The view of the keeper's latest list of orphans.
        var inventory: UInt64 = 0
        /// Whether the ledger has sent its status.
        var hasLedger = false
        /// The rooms that have ended, each with the batch that deletes it.
        var ended: [(instance: UInt64, sequence: UInt64)] = []
    }

    private struct WatchedRoom {
        var status: RoomStatus
        /// The state at the latest shown version, and the later ones.
        var states: [RestoreOracle.State]
    }

    private let clients: SimulatedPlayers
    private var links: [KeeperLink] = []
    private var rooms: [UInt64: WatchedRoom] = [:]
    private var counters = RoomCounters()
    private var view: View?
    /// The keys of this server's lookups, by their tickets.
    private var lookUps: [UInt64: String] = [:]

    private var oracle: RestoreOracle { clients.restores }

    init(_ clients: SimulatedPlayers) { self.clients = clients }

    // MARK: Keepers

    func linkUp(_ link: ServerLink) {
        guard link.purpose == .keeper, let store = clients.storage[link.peer.id] else { return }
        links.append(KeeperLink(id: link.id, node: link.peer.id, contents: store.contents))
    }

    func linkDown(_ link: ServerLink) { links.removeAll { $0.id == link.id } }

    func sent(_ batch: FrameBatch<FeedFrame>, on link: LinkID) {
        guard let index = links.firstIndex(where: { $0.id == link }),
            case .commit(let sequence, _) = batch.frames.last
        else { return }
        links[index].sent = sequence
        guard case .begin(let server) = batch.frames.first else { return }
        for case .put(let copy) in batch.frames
        where copy.writer == server && copy.sequence < sequence {
            oracle.sentAgain(copy.room, to: links[index].contents)
        }
    }

    func received(_ batch: FrameBatch<KeeperFrame>, on link: LinkID) {
        guard let index = links.firstIndex(where: { $0.id == link }) else { return }
        if case .inventory = batch.frames.last { links[index].inventory = batch.view }
        guard case .stored(let sequence) = batch.frames.last else { return }
        links[index].stored = sequence
        for each in links[index].ended where each.sequence <= sequence {
            oracle.deleted(each.instance, from: links[index].contents)
        }
        links[index].ended.removeAll { $0.sequence <= sequence }
    }

    func sent(_ batch: FrameBatch<LedgerFrame>) {
        for case .lookUp(let ticket, let key) in batch.frames { lookUps[ticket] = key }
    }

    func received(_ batch: FrameBatch<LedgerFrame>, on link: LinkID) {
        guard let index = links.firstIndex(where: { $0.id == link }) else { return }
        links[index].hasLedger = true
        for case .answer(let ticket, nil) in batch.frames {
            guard let key = lookUps[ticket], let view else { continue }
            clients.site?.ledgers.missed(
                key, in: view, among: links.filter(\.hasLedger).map(\.node))
        }
    }

    /// The stores that must have what the server shows now: those for which it raises no alarm, once
    /// they have caught up, and those for which it has no reason to raise one.
    private var obliged: [SimulatedStore.Contents] {
        links.filter { $0.awaitedFrom ?? .max <= $0.stored }.map(\.contents)
            + clients.storage.withinReach(in: view, now: clients.now)
    }

    /// The stores that the server must take into account for a room that is not running.
    var consulted: [SimulatedStore.Contents] {
        links.filter { $0.inventory == view?.number }.map(\.contents)
            + clients.storage.withinReach(in: view, now: clients.now)
    }

    // MARK: Rooms

    /// Call this after all effects of a step.
    ///
    /// - Parameter shown: the newest version of each room that the step has sent to a session.
    /// - Returns: the rooms that were restored.
    func update(
        _ statuses: [RoomStatus], shown: [UInt64: UInt64], of manager: borrowing RoomManager,
        storage: StorageStatus
    ) -> [UInt64] {
        let before = counters
        (counters, view) = (manager.counters, manager.map.view)
        clients.record(
            restored: counters.roomsRestored - before.roomsRestored,
            dealtAnew: counters.roomsDealtAnew - before.roomsDealtAnew)
        for index in links.indices {
            let from = links[index].awaitedFrom ?? max(1, links[index].sent)
            links[index].awaitedFrom = storage.keepers.contains(links[index].node) ? from : nil
        }
        let gone = rooms.keys.filter { room in !statuses.contains { $0.instance == room } }
        for room in gone {
            rooms[room] = nil
            guard counters.roomsGivenAway == before.roomsGivenAway else { continue }
            oracle.ended(room)
            for index in links.indices where links[index].sent > 0 {
                links[index].ended.append((room, links[index].sent))
            }
        }
        var restored: [UInt64] = []
        for status in statuses {
            let isNew = rooms[status.instance] == nil
            guard let state = update(status, of: manager) else { continue }
            if isNew, status.wasRestored, counters.roomsRestored > before.roomsRestored {
                restored.append(status.instance)
                oracle.restored(status, as: state, consulting: consulted, in: view)
            }
            let isExact =
                clients.storage.durability == .move
                || (status.holders.count == 1 && storage.lateKeepers.isEmpty)
            if !isExact { oracle.allowNewDeal(in: status.instance) }
            guard let version = shown[status.instance] else { continue }
            while rooms[status.instance]?.states.dropFirst().first?.version ?? .max <= version {
                rooms[status.instance]?.states.removeFirst()
            }
            guard let state = rooms[status.instance]?.states.first, state.version <= version
            else { continue }
            oracle.shown(state, at: version, of: status, isExact: isExact, storedIn: obliged)
        }
        return restored
    }

    /// Returns the room's present state.
    private func update(_ status: RoomStatus, of manager: borrowing RoomManager)
        -> RestoreOracle.State?
    {
        if let room = rooms[status.instance], room.status.version == status.version {
            return room.states.last
        }
        guard let table = manager.table(of: status.code) else { return nil }
        let state = RestoreOracle.State(table)
        var states = rooms[status.instance]?.states ?? []
        if states.last?.isLike(state) != true { states.append(state) }
        rooms[status.instance] = WatchedRoom(status: status, states: states)
        return states.last
    }
}
