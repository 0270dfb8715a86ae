internal import Core
internal import Game
internal import Gossip
internal import Link
package import StoreMessages

/// The stored rooms that a server owns but does not run. They are the last resort of a takeover.
///
/// No other server changes them in this view, so one list holds for a whole session.
struct StoredRooms {
    enum Orphan {
        case listed
        case loading
        case loaded(SavedRoom)
    }

    var orphans: [RoomCode: Orphan] = [:]
    /// The rooms of the list; nil until it has arrived.
    private(set) var listed: Set<RoomCode>?
    /// The servers of earlier views that may still run rooms. No room is restored meanwhile.
    private(set) var unproven: [NodeID] = []

    init() {}

    init(_ codes: [RoomCode], stopped: [ServerInstance], at manager: borrowing RoomManager) {
        listed = Set(codes)
        for code in codes where manager.rooms[code] == nil { orphans[code] = .listed }
        unproven = (manager.map.view?.store?.departed ?? [])
            .filter { !stopped.contains(ServerInstance(id: $0.node, instance: $0.instance)) }.map(
                \.node)
    }

    /// Nil if the record is unreadable or has expired.
    static func room(
        _ code: RoomCode, from saved: SavedRoom, view: UInt64, _ settings: RoomSettings,
        in turn: inout RoomsTurn
    ) -> Room? {
        guard
            var room = try? Room(
                record: saved.record, revision: saved.revision, settings: settings, now: turn.now),
            room.state.restore(isExact: saved.isExact, inView: view)
        else {
            turn.counters[.recordsUnusable] += 1
            turn.counters[.roomsLost] += 1
            turn.effects.append(.unreadable(code, isStored: true))
            turn.note(code, .ended(.lost))
            return nil
        }
        return admits(room, savedAt: saved.savedAt, in: &turn) ? room : nil
    }

    /// Counts a room as restored, unless its record is too old: a day without a server, and the
    /// lifetime of a deserted room.
    private static func admits(_ room: Room, savedAt: UInt64, in turn: inout RoomsTurn) -> Bool {
        let expiry =
            savedAt + RoomSettings.downtimeMaxSeconds
            + UInt64(RoomSettings.endAfterDesertion.components.seconds)
        if expiry <= turn.tokens.wallClock {
            // The writer's clock may have been wrong too, so a match with a stake is never given up.
            guard expiry > turn.tokens.earliest || !room.state.isOpen else {
                turn.note(room.state.code, .ended(.lost))
                turn.counters[.roomsStoredTooLong] += 1
                turn.counters[.roomsLost] += 1
                return false
            }
            turn.counters[.roomsKeptPastExpiry] += 1
        }
        turn.counters[.roomsRestored] += 1
        if room.state.restoration.isDealtAnew, room.state.restoration.wasOutdated {
            turn.counters[.roomsDealtAnew] += 1
        }
        return true
    }
}

enum RestoreOutcome {
    case notStored
    /// The room is stored, but a former holder may still play on.
    case wait
    case ended(epoch: UInt64)
    case restored(Room)
}

extension SavedRoom {
    /// A record from outside the store; nil if it is unreadable.
    package init?(record: [UInt8], revision: UInt64, isExact: Bool, savedAt: UInt64) {
        guard
            let room = try? Room(
                record: record, revision: revision, settings: RoomSettings(), now: .origin)
        else { return nil }
        self.init(
            instance: room.state.instance, revision: revision, isExact: isExact, savedAt: savedAt,
            record: record)
    }
}
