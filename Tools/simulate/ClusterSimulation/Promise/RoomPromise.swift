internal import Core
internal import Game
internal import Gossip
internal import Link
internal import Rooms
internal import Simulation

/// Checks the store's promise for rooms. A restored room has each finished hand that players saw. It
/// is exact in `durability: move`, with a stake, without a copy on another machine, and after clean stops.
/// Otherwise it has a new deal. A room that has ended never returns.
///
/// What a table without a stake shows while the store is down is not owed (`Limit.playedOn`). All
/// that it has shown before still is.
final class RoomPromise {
    private struct Shown {
        let state: TableState
        let version: UInt64
        let at: Instant
        let isOwed: Bool
        /// Whether a crash may cost no move.
        var isExact: Bool
    }

    private struct Room {
        enum Stage { case running, ending, ended }

        let code: RoomCode
        var stage = Stage.running
        /// The version with which the room ended. A server behind a cut may still send that one later.
        var lastVersion: UInt64 = 0
        var latest: Shown?
        /// The latest state that the store must have.
        var owed: TableState?
        /// Whether players have received anything since, even a token, while the store was down.
        var hasPlayedOn = false
        var seenDeals: Set<[CardSet]> = []
        /// The epoch of the latest restore, and the newest version that was shown before it.
        var restored: (epoch: UInt64, after: UInt64)?
        /// Why the room has gone back or is lost.
        var excuses: Set<Limit> = []
        /// Whether the room was restored on another history, so that its sessions start again.
        var hasJumped = false
        /// When a server last took a step with the room.
        var ranAt = Instant.longAgo
    }

    private unowned let run: StoreRun
    private var rooms: [UInt64: Room] = [:]
    private(set) var rejoinDeadline = Instant.origin
    private var clients: SimulatedPlayers { run.clients }
    private var durability: Durability {
        clients.storage.hasDisks ? clients.storage.durability : .off
    }

    init(in run: StoreRun) { self.run = run }

    private func mayPlayOn(_ code: RoomCode) -> Bool {
        durability == .auto && !run.results.orderedRooms.values.contains(code)
    }

    private func excuse(_ room: inout Room, by limit: Limit) {
        guard room.excuses.insert(limit).inserted else { return }
        run.trace("\(room.code) is excused: \(limit)")
        run.count(limit.rawValue)
        clients.record(.excused)
    }

    // MARK: Events

    func shown(_ state: TableState, at version: UInt64, of status: RoomStatus, isStoreDown: Bool) {
        var room = rooms.removeValue(forKey: status.instance) ?? Room(code: status.code)
        defer { rooms[status.instance] = room }
        if let restored = room.restored, status.epoch < restored.epoch {
            return clients.oracle.expect(
                version <= restored.after, .oneOwner,
                "\(status.code) shows version \(version) of epoch \(status.epoch) after its restore in view \(restored.epoch)"
            )
        }
        if let latest = room.latest {
            // A session may be sent older versions again.
            guard version > latest.version else { return }
            clients.oracle.expect(
                room.stage != .ended || version <= room.lastVersion, .stored,
                "\(status.code) plays on after its end")
            if state.progress != latest.state.progress { clients.storage.happened(.endOfHand) }
            if !areOfOneHistory(version, latest.version), let deal = state.deal {
                clients.oracle.expect(
                    !room.excuses.isEmpty || !room.seenDeals.contains(deal), .stored,
                    "the new deal of \(status.code) has cards that players have seen")
            }
        }
        if let deal = state.deal { room.seenDeals.insert(deal) }
        let isOwed = durability != .off && !(isStoreDown && mayPlayOn(status.code))
        room.latest = Shown(
            state: state, version: version, at: clients.now, isOwed: isOwed, isExact: isOwed)
        if isOwed {
            room.owed = state
            room.hasPlayedOn = false
        }
    }

    /// Call this after each step of a room's server.
    func runs(_ status: RoomStatus, hasShown: Bool, isStoreDown: Bool) {
        rooms[status.instance]?.ranAt = clients.now
        let playsOn = isStoreDown && mayPlayOn(status.code)
        if playsOn, hasShown { rooms[status.instance]?.hasPlayedOn = true }
        let nodes = status.holders.compactMap { clients.oracle.nodeOfServer[$0.id] }
        if mayPlayOn(status.code) && Set(nodes.map(run.machineOfNode)).count > 1 || playsOn {
            rooms[status.instance]?.latest?.isExact = false
        }
    }

    /// The room's end is on its way to the store, so the room may return or not.
    func isEnding(_ instance: UInt64) {
        if rooms[instance]?.stage == .running { rooms[instance]?.stage = .ending }
        clients.storage.happened(.endOfRoom)
    }

    func ended(_ instance: UInt64, at version: UInt64 = 0) {
        if rooms[instance]?.stage != .ended { rooms[instance]?.lastVersion = version }
        rooms[instance]?.stage = .ended
        clients.storage.happened(.endOfRoom)
    }

    func restored(_ status: RoomStatus, as state: TableState, in view: View?) {
        clients.storage.happened(.restore)
        rejoinDeadline = clients.now.advanced(by: PlayerActor.answerMax)
        run.trace("\(status.code) is restored at version \(status.version)")
        // A server that was paused may restore in an outdated view. It can show nothing then.
        guard var room = rooms[status.instance],
            status.epoch >= (clients.oracle.histories[status.instance]?.safe?.epoch ?? 0)
        else { return }
        let shown = room.latest?.version ?? 0
        let isContinued = areOfOneHistory(status.version, shown)
        if run.disks.isLost(room.code) {
            excuse(&room, by: .disksLost)
            room.latest = nil
            room.owed = nil
        } else if let fault = fault(of: room, restoredAs: state, status, in: view) {
            clients.oracle.expect(
                false, .stored,
                "\(room.code), restored at version \(status.version) after \(shown), \(fault)")
        } else if room.hasPlayedOn {
            excuse(&room, by: .playedOn)
            room.latest = nil
        } else if !isContinued {
            run.count(Limit.serversLost.rawValue)
        }
        room.hasJumped = room.hasJumped || !isContinued
        room.restored = (status.epoch, max(shown, room.restored?.after ?? 0))
        room.stage = .running
        rooms[status.instance] = room
    }

    private func fault(
        of room: Room, restoredAs state: TableState, _ status: RoomStatus, in view: View?
    ) -> String? {
        if room.stage == .ended { return "had ended" }
        if !clients.oracle.mayBeLost(status.instance, in: view) {
            return "has a holder that is alive"
        }
        if let owed = room.owed, !state.includes(owed) {
            return "has the match and points \(state.progress) after \(owed.progress)"
        }
        guard let latest = room.latest, latest.isOwed else { return nil }
        if areOfOneHistory(status.version, latest.version) {
            return status.version < latest.version ? "continues a hand from an older state" : nil
        }
        if status.version < latest.version { return "repeats versions" }
        if latest.isExact { return "is not exact" }
        return run.faults.calmSince < latest.at ? "is not exact after clean stops" : nil
    }

    /// Whether one of the two limits explains that players were told that their room is gone. A room that
    /// has played on may go back and lack their seats, but may vanish only if it was never stored.
    func excusesLoss(of instances: [UInt64], isRunning: Bool) -> Bool {
        if durability == .off { run.count(Limit.serversLost.rawValue) }
        return durability == .off
            || instances.allSatisfy { instance in
                guard var room = rooms[instance] else { return true }
                defer { rooms[instance] = room }
                if run.disks.isLost(room.code) {
                    excuse(&room, by: .disksLost)
                } else if room.hasPlayedOn, room.owed == nil {
                    excuse(&room, by: .playedOn)
                } else {
                    // A handover may have begun while the answer was on its way.
                    let hasJustRun = clients.now < room.ranAt + .seconds(1)
                    return !room.excuses.isEmpty
                        && (isRunning || hasJustRun || room.owed == nil || room.stage != .running)
                }
                return true
            }
    }

    // MARK: Questions

    /// Whether the room's players may have seen it go back.
    func isExcused(_ instance: UInt64) -> Bool { rooms[instance]?.excuses.isEmpty == false }
    func hasJumped(_ instance: UInt64) -> Bool { rooms[instance]?.hasJumped ?? false }

    func mustReturn(_ instance: UInt64) -> Bool {
        guard let room = rooms[instance] else { return false }
        return room.stage == .running && room.owed != nil
            && !run.disks.isLost(room.code)
    }
}

extension TableState {
    /// Whether this state has all finished hands of an earlier one.
    fileprivate func includes(_ earlier: TableState) -> Bool {
        guard earlier.progress == progress else {
            return earlier.progress.lexicographicallyPrecedes(progress)
        }
        // Before a match the number of teams may change.
        return hakem == earlier.hakem && (hakem == nil || earlier.score == score)
    }
}
