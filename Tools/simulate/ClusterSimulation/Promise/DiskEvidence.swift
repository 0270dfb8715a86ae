internal import Core
internal import Game
internal import Gossip
internal import JSON
internal import MemoryStore
internal import Simulation
internal import StoreMessages
internal import StoreReplication

/// The limits of the store's promise; the first two are parts of one. The oracle excuses nothing else.
enum Limit: String, CaseIterable {
    /// A table without a stake played on while the store could not commit, and then lost its servers.
    case playedOn = "limit_played_on"
    /// All servers of a table without a stake died at once, so its running hand was dealt anew.
    case serversLost = "limit_servers_lost"
    /// A room or a match was only on disks that faults have destroyed or rolled back.
    case disksLost = "limit_disks_lost"
}

/// Tracks what the disks really hold, and what faults have taken from the last replica that had it.
final class DiskEvidence {
    /// An order or a result that a disk has had.
    struct Fact {
        let entry: SiteEntry
        let result: JSONValue?
        let writtenAt: Instant
        var machines: Set<String> = []
    }

    private unowned let run: StoreRun
    private(set) var facts: [String: [Fact]] = [:]
    /// When each room was lost that has not been stored again, by code and instance.
    private var lostRooms: [RoomCode: [UInt64: Instant]] = [:]
    /// The keys of the lost orders and results.
    private(set) var lostEntries: Set<String> = []
    /// Whether a fault has hit the only disk with the newest batch.
    private(set) var hasLostCommits = false
    /// The contents of disks before their faults.
    private var wrecks: [MemoryStorage.Contents] = []
    /// The newest view that a node with a disk has installed.
    private var view: View?
    private var retiredCount = 0
    /// Since when three machines have had working disks, and since when a commit needs two of them.
    private var threeMachinesSince = Instant.never
    private var needsTwoSince = Instant.never

    /// The time in which the store makes use of a third machine.
    private static let spreadTime = Duration.seconds(10)
    /// The time in which the primary learns of a node that has started.
    private static let noticeTime = Duration.seconds(1)

    init(in run: StoreRun) { self.run = run }

    func written(_ entries: some Sequence<SiteEntry>, on machine: String) {
        for entry in entries {
            let key = entry.key
            guard entry.isOrder || entry.isResult, !entry.isPruned else { continue }
            if facts[key]?.contains(where: { entry.isSame(as: $0.entry) }) != true {
                let result = entry.isResult ? try? JSONValue.parse(entry.data) : nil
                facts[key, default: []].append(
                    Fact(
                        entry: entry, result: result, writtenAt: run.clients.now))
            }
            for index in facts[key]?.indices ?? 0..<0
            where (facts[key]?[index].entry).map(entry.covers) == true {
                facts[key]?[index].machines.insert(machine)
            }
        }
    }

    func isLost(_ room: RoomCode) -> Bool { lostRooms[room] != nil }

    /// Describes why none of these facts may be shown yet; nil if one may.
    func weakness(of facts: [Fact]) -> String? {
        guard !facts.isEmpty else { return "no disk has it" }
        return facts.contains {
            $0.machines.count >= 2 || $0.writtenAt < needsTwoSince
        }
            ? nil : "only one machine of three has it"
    }

    /// Call this when a node with a disk begins to leave for good. A commit still needs two machines if three stay.
    func leaveBegan() {
        let now = run.clients.now
        let staying = run.files.filter {
            $0.actor != nil && $0.node.lifecycle == .staying && $0.openedAt + Self.noticeTime <= now
        }
        if Set(staying.map(\.machine)).count < 3 || now < run.faults.calmSince { allowOneMachine() }
    }

    private func allowOneMachine() {
        threeMachinesSince = .never
        needsTwoSince = .never
    }

    func installed(_ newer: View) {
        if let view, !Lineage.supersedes(newer.lineage, view.lineage) {
            guard newer.number > view.number, !Lineage.supersedes(view.lineage, newer.lineage)
            else { return }
        }
        view = newer
        for wreck in wrecks { recordLosses(of: wreck) }
        let machines = Set(run.files.filter(isListed).map(\.machine))
        run.clients.expect(
            needsTwoSince == .never || machines.count >= 2 || run.database != nil, .stored,
            "view \(newer.number) lists one machine of three")
    }

    private func isListed(_ file: SimulatedReplica) -> Bool {
        view?.store?.replicas.contains { $0.node == file.node.id } ?? true
    }

    /// Call this when the store has committed a room's state, which its server has sent at that time.
    func stored(_ room: RoomCode, instance: UInt64, sentAt: Instant) {
        guard let lostAt = lostRooms[room]?[instance], lostAt < sentAt else { return }
        lostRooms[room]?[instance] = nil
        if lostRooms[room]?.isEmpty == true { lostRooms[room] = nil }
    }

    /// Only an operator lowers the number of machines that a commit needs.
    func observe(_ world: World) {
        // A retired disk no longer makes up for the faults of others.
        let retired = run.files.count(where: \.isRetired)
        if exchange(&retiredCount, with: retired) < retired {
            for wreck in wrecks { recordLosses(of: wreck) }
        }
        let isStopping = run.files.contains { $0.node.isAlive && $0.node.lifecycle != .staying }
        if run.files.contains(where: { $0.node.isAlive && $0.node.isRetiring }) { leaveBegan() }
        guard needsTwoSince == .never, !isStopping else { return }
        let running = run.files.filter { $0.node.isUp }
        let work = running.allSatisfy {
            $0.condition == .healthy && $0.node.disk.delay.upperBound < .seconds(1)
        }
        // No disk catches up from a store that waits.
        let commits = running.contains {
            $0.actor?.status.isPrimary == true && $0.actor?.status.stall == nil
        }
        guard work, commits, Set(running.map(\.machine)).count >= 3, !hasLostCommits,
            run.resyncedAt + .seconds(1) < world.now, world.disagreement == nil
        else {
            threeMachinesSince = .never
            return
        }
        threeMachinesSince = min(threeMachinesSince, world.now)
        if threeMachinesSince.duration(to: world.now) >= Self.spreadTime {
            needsTwoSince = world.now
        }
    }

    /// Describes two disks that differ at one position, of which either may be the next source.
    var difference: String? {
        for one in run.files {
            for other in run.files where one !== other && one.contents.state == other.contents.state
            {
                if one.contents.rooms != other.contents.rooms
                    || one.contents.entries != other.contents.entries
                {
                    return
                        "the disks of n\(one.node.index) and n\(other.node.index) differ at one position"
                }
            }
        }
        return nil
    }

    // MARK: Losses

    /// Carries out a fault that changes or destroys a file.
    func replace(_ file: SimulatedReplica, by contents: MemoryStorage.Contents) {
        run.trace(
            "fault: the disk of n\(file.node.index) goes from \(brief(file.contents.state)) to \(brief(contents.state))"
        )
        file.watermark = nil
        wrecks.append(exchange(&file.contents, with: contents))
        // A restored backup may become the best disk, which matters for earlier wrecks too.
        for wreck in wrecks { recordLosses(of: wreck) }
    }

    /// Call this when the operator goes on without some disks. Others may have been retired since
    /// their faults.
    func reviewLosses() {
        allowOneMachine()
        for wreck in wrecks { recordLosses(of: wreck) }
    }

    /// The store continues from a replica or, after a recovery, from any disk that is left.
    private func recordLosses(of wreck: MemoryStorage.Contents) {
        let files = run.files.filter { !$0.isRetired && $0.contents.state.position != nil }
        recordLosses(of: wreck, beside: files.filter(isListed).map(\.contents))
        recordLosses(of: wreck, beside: files.map(\.contents))
    }

    /// Compares a wreck with the newest of these disks. A damaged one counts only if none is intact.
    private func recordLosses(
        of wreck: MemoryStorage.Contents, beside left: [MemoryStorage.Contents]
    ) {
        let intact = left.filter { !$0.state.isDamaged }
        guard wreck.state.position != nil, !intact.contains(where: { $0.rank >= wreck.rank }) else {
            return
        }
        hasLostCommits = true
        let best = intact.max { $0.rank < $1.rank } ?? MemoryStorage.Contents()
        for newest in intact.isEmpty && !left.isEmpty ? left : [best] {
            for code in Set(wreck.rooms.keys).union(newest.rooms.keys)
            where wreck.rooms[code] != newest.rooms[code] {
                lose(code, from: [wreck, newest])
            }
            for (key, stored) in wreck.entries where stored.entry.isOrder || stored.entry.isResult {
                guard newest.entries[key]?.entry.covers(stored.entry) != true else { continue }
                lostEntries.insert(key)
                if let room = stored.entry.room { lose(room, from: [wreck, newest]) }
            }
        }
        run.trace(
            "lost with disks so far: \(lostRooms.keys.map { "\($0)" }.sorted()) \(lostEntries.sorted())"
        )
    }

    private func lose(_ room: RoomID, from disks: [MemoryStorage.Contents]) {
        let instances = disks.compactMap { $0.rooms[room]?.instance }
        // A room that had ended has no record, and is never stored again.
        for instance in instances.isEmpty ? [0] : instances {
            lostRooms[RoomCode(room), default: [:]][instance] = run.clients.now
        }
    }
}

extension SiteEntry {
    fileprivate func isSame(as other: SiteEntry) -> Bool {
        event == other.event && fingerprint == other.fingerprint && webhookID == other.webhookID
    }

    /// A result stands for its order too.
    fileprivate func covers(_ other: SiteEntry) -> Bool {
        isSame(as: other) || isResult && other.isOrder && continues(other)
    }
}
