import Admin
internal import Core
import Gossip
import Rooms

/// Finds the problems of this node's store, and those with storing and restoring its rooms.
struct StorageCauses {
    let snapshot: ClusterSnapshot
    let keeper: KeeperTotals
    /// Nil if this node runs no rooms, or has `durability: off`.
    let rooms: StorageStatus?

    /// The cause is over at once, so the alarm stays for long enough to be noticed.
    static let discardShownFor = Duration.seconds(600)
    /// More names would push the advice out of an alarm that is sent to other nodes.
    private static let namesMax = 6

    var all: [AlarmTracker.Cause] {
        [notWritable, slow, discarded, notStored, notRestored, leaseOver].compactMap { $0 }
    }

    private var name: String { snapshot.own.name }
    private var store: String { "The store in \(keeper.folder ?? "") on \(name)" }

    private func cause(_ kind: AlarmKind, _ summary: String) -> AlarmTracker.Cause {
        .advising(kind, summary, about: [name])
    }

    private func names(_ nodes: [NodeID]) -> String {
        let names = nodes.map(snapshot.name(of:)).sorted()
        return names.prefix(Self.namesMax).joined(separator: ", ")
            + (names.count > Self.namesMax ? " and \(names.count - Self.namesMax) more" : "")
    }

    private var notWritable: AlarmTracker.Cause? {
        keeper.failure.map { cause(.storeNotWritable, "\(store) cannot be written: \($0).") }
    }

    private var slow: AlarmTracker.Cause? {
        keeper.slowWrite.map {
            cause(.diskSlow, "\(store) takes \(Int($0 / .milliseconds(1))) ms for a write.")
        }
    }

    private var discarded: AlarmTracker.Cause? {
        guard let reason = keeper.discarded, keeper.discardedAge < Self.discardShownFor
        else { return nil }
        let outcome =
            keeper.salvagedRooms == 0
            ? "was not loaded, and starts empty"
            : "has lost data, and continues with \(Quantities.counted(keeper.salvagedRooms, "room"))"
        return cause(.storeDiscarded, "\(store) \(outcome): \(reason).")
    }

    private var notStored: AlarmTracker.Cause? {
        guard let rooms, rooms.keepers.isEmpty, snapshot.own.state != .draining else { return nil }
        let disks = snapshot.members.filter { $0.canStoreRooms && !snapshot.isOfOtherCluster($0) }
        let unreached = disks.filter {
            rooms.unlinkedKeepers.contains($0.id) || !$0.status.isPresent
        }
        let reasons = [
            ("slow or failing disk", rooms.lateKeepers), ("out of reach", unreached.map(\.id)),
        ].filter { !$1.isEmpty }.map { "\(names($1)): \($0)" }
        guard !reasons.isEmpty else { return nil }
        return cause(
            .roomsNotStored,
            "No disk stores the rooms of \(name) (\(reasons.joined(separator: "; "))).")
    }

    private var notRestored: AlarmTracker.Cause? {
        guard let rooms, !rooms.awaitedServers.isEmpty else { return nil }
        return cause(
            .roomsNotRestored,
            "\(Quantities.counted(rooms.heldRooms, "stored room")) cannot continue on \(name) yet, "
                + "because \(names(rooms.awaitedServers)) may still run.")
    }

    private var leaseOver: AlarmTracker.Cause? {
        guard rooms?.isLeaseOver == true else { return nil }
        return cause(
            .leaseOver,
            "The rooms of \(name) are paused: it has seen no majority for two minutes, so other "
                + "servers may restore them.")
    }
}

extension StorageStatus {
    /// The servers whose end would let stored rooms continue.
    var awaitedServers: [NodeID] { heldRooms > 0 ? unprovenServers : [] }
}

extension ClusterMember {
    var canStoreRooms: Bool {
        metadata.canLink && metadata.disk != 0
            && !VoterID(node: id, disk: metadata.disk).isVolatile
    }
}
