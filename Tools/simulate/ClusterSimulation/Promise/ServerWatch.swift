internal import Core
internal import Game
internal import Gossip
internal import Link
internal import Rooms
internal import Simulation
internal import StoreMessages

/// Tells `RoomPromise` what one server has shown, restored and ended. From the frames on its links it
/// takes whether the store answers that server.
final class ServerWatch {
    private unowned let run: StoreRun
    /// For each room: the state at the latest shown version, and the later ones.
    private var rooms: [UInt64: (version: UInt64, states: [TableState])] = [:]
    private var counters = Counts()
    /// The latest command in the present view.
    private var latest: (number: UInt64, link: LinkID)?
    /// The saves that have no answer yet, by their numbers.
    private var saves: [UInt64: (room: RoomCode, instance: UInt64, at: Instant)] = [:]
    /// Since when the server has lacked an answer; nil while it has all.
    private var waitingSince: Instant?
    /// Whether a long wait has ended since the last update.
    private var hasWaited = false
    private var viewNumber: UInt64 = 0

    /// A shorter wait is no reason to play on without the store.
    private static let patience = Duration.milliseconds(900)

    init(in run: StoreRun) { self.run = run }

    /// Answers count only in their own view.
    func installed(_ view: View, now: Instant) {
        viewNumber = view.number
        startWaiting(now: now)
    }

    private func startWaiting(now: Instant) {
        latest = nil
        saves = [:]
        waitingSince = waitingSince ?? now
    }

    func linkDown(_ link: LinkID, now: Instant) {
        if latest?.link == link { startWaiting(now: now) }
    }

    func sent(_ batch: FrameBatch<StoreFrame>, on link: LinkID, now: Instant) {
        for case .command(let number, let command) in batch.frames {
            latest = (number, link)
            waitingSince = waitingSince ?? now
            if case .save(let code, let room, _) = command {
                saves[number] = (RoomCode(code), room.instance, run.clients.now)
            }
            if case .remove(_, let instance, _) = command { run.rooms.isEnding(instance) }
        }
    }

    func received(_ batch: FrameBatch<StoreFrame>, now: Instant) {
        // A primary of a later view answers nothing until the server has that view.
        for case .primary in batch.frames where batch.view > viewNumber { startWaiting(now: now) }
        for case .reply(let number, .done) in batch.frames {
            guard let save = saves.removeValue(forKey: number) else { continue }
            run.disks.stored(save.room, instance: save.instance, sentAt: save.at)
        }
        for case .reply(let number, _) in batch.frames where number == latest?.number {
            hasWaited = isUnanswered(at: now)
            waitingSince = nil
        }
    }

    private func isUnanswered(at now: Instant) -> Bool {
        hasWaited || now - (waitingSince ?? now) >= Self.patience
    }

    /// Call this after all effects of a step.
    ///
    /// - Parameter shown: the newest version of each room that the step has sent to a session.
    /// - Returns: the rooms that were restored.
    func update(
        _ statuses: [RoomStatus], shown: [UInt64: UInt64], of manager: borrowing RoomManager,
        now: Instant
    ) -> [UInt64] {
        let before = exchange(&counters, with: manager.counters)
        run.clients.record(
            restored: counters[.roomsRestored] - before[.roomsRestored],
            dealtAnew: counters[.roomsDealtAnew] - before[.roomsDealtAnew])
        run.clients.oracle.expect(counters[.recordsUnusable] == 0, .stored, "a record is unusable")
        let isStoreDown =
            isUnanswered(at: now)
            && run.faults.mayStopCommits(at: run.clients.now)
        hasWaited = false
        for room in rooms.keys where !statuses.contains(where: { $0.instance == room }) {
            let version = rooms.removeValue(forKey: room)?.version ?? 0
            guard counters[.roomsGivenAway] == before[.roomsGivenAway] else { continue }
            run.rooms.ended(room, at: version)
        }
        var restored: [UInt64] = []
        for status in statuses {
            let isNew = rooms[status.instance] == nil
            guard let state = update(status, of: manager) else { continue }
            if isNew, status.wasRestored, counters[.roomsRestored] > before[.roomsRestored] {
                restored.append(status.instance)
                run.rooms.restored(status, as: state, in: manager.map.view)
            }
            if let version = shown[status.instance],
                let state = self.state(of: status.instance, at: version)
            {
                run.rooms.shown(state, at: version, of: status, isStoreDown: isStoreDown)
            }
            run.rooms.runs(
                status, hasShown: shown[status.instance] != nil, isStoreDown: isStoreDown)
        }
        return restored
    }

    private func state(of room: UInt64, at version: UInt64) -> TableState? {
        while let second = rooms[room]?.states.dropFirst().first, second.version <= version {
            rooms[room]?.states.removeFirst()
        }
        return rooms[room]?.states.first.flatMap { $0.version <= version ? $0 : nil }
    }

    /// Returns the room's present state.
    private func update(_ status: RoomStatus, of manager: borrowing RoomManager) -> TableState? {
        if let room = rooms[status.instance], room.version == status.version {
            return room.states.last
        }
        guard let table = manager.table(of: status.code) else { return nil }
        let state = TableState(table)
        var states = rooms[status.instance]?.states ?? []
        if states.last?.isLike(state) != true { states.append(state) }
        rooms[status.instance] = (status.version, states)
        return states.last
    }
}
