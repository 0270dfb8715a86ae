internal import Calls
internal import Core
internal import Gossip
internal import Link
internal import Logging
internal import StoreMessages
internal import StoreSQLite
internal import Synchronization
internal import Text

/// The primary's part in the import of a stopped cluster. It collects the rooms of all disks, stores those that
/// have not ended, and asks for the view that puts the store in use.
///
/// Its progress holds for one view, and is only in memory. No server changes a room before that last view,
/// so each attempt simply replaces all rooms.
final class RoomImport: Sendable {
    private struct Attempt {
        var view: View?
        var files: [NodeID: FormerRooms] = [:]
        /// The nodes with files, according to the files so far.
        var peers: Set<NodeID> = []
        var isStored = false
    }

    private let store: StoreService
    private let queries: NodeQueries
    private let readRoom: Importer.RoomReader
    private let log: Logger
    private let attempt = Mutex(Attempt())
    private let awaited = Mutex<String?>(nil)
    /// Until when the nodes that gossip does not know are awaited.
    private let startsAwaitedUntil = Mutex<ContinuousClock.Instant?>(nil)

    /// The machines of a cluster start one after the other, and only one of them may have recorded that a
    /// result was given up. The others have a quorum without it, and it may be gone for good.
    private static let startAwaitedMax = Duration.seconds(20)
    /// So many commands commit within the time that `StoreService` waits.
    private static let commandsMax = 256
    private static let rowBytesMax = 256 << 10

    init(
        _ store: StoreService, _ queries: NodeQueries, readRoom: @escaping Importer.RoomReader,
        log: Logger
    ) {
        self.readRoom = readRoom
        self.store = store
        self.queries = queries
        self.log = log
    }

    var obstacle: String? { awaited.withLock { $0 } }

    /// Call it regularly while the view awaits the import, and never twice at once.
    func advance() async {
        let snapshot = queries.gossip.snapshot
        guard let view = snapshot.view, view.awaitsImport, store.status.servingView == view.number
        else { return end() }
        var present = attempt.withLock { $0.view == view ? $0 : Attempt(view: view) }
        var obstacle: String?
        do {
            for member in snapshot.formerDisks where present.files[member.id] == nil {
                present.files[member.id] = try await rooms(of: member, peers: &present.peers)
            }
            try requireStart(of: present.peers.filter { snapshot[$0] == nil })
            if !present.isStored {
                try await replaceRooms(
                    by: MergedRooms(Array(present.files.values), lineage: view.lineage), in: view)
                present.isStored = true
            }
            store.endImport(in: view.number)
        } catch {
            obstacle = (error as? AdminRefusal)?.reason ?? "a commit of the store"
        }
        attempt.withLock { [present] in $0 = present }
        awaited.withLock { [obstacle] in $0 = obstacle }
    }

    func end() {
        attempt.withLock { $0 = Attempt() }
        awaited.withLock { $0 = nil }
    }

    private func requireStart(of absent: Set<NodeID>) throws(AdminRefusal) {
        let end = startsAwaitedUntil.withLock { end in
            let first = end ?? .now + Self.startAwaitedMax
            end = first
            return first
        }
        guard !absent.isEmpty, .now < end else { return }
        let nodes = Quantities.counted(absent.count, "further node")
        throw AdminRefusal(.unavailable, "the start of \(nodes), for some seconds")
    }

    private func rooms(of member: ClusterMember, peers: inout Set<NodeID>) async throws
        -> FormerRooms
    {
        guard member.status.isPresent else {
            throw AdminRefusal(
                .unavailable, "the return of \(member.name), or `hokmd forget \(member.name)`")
        }
        var bytes: [UInt8] = []
        while true {
            let answer = try await queries.ask(member, GetFormerRooms { $0.offset = bytes.count })
            peers.formUnion(answer.peers.compactMap { UInt64($0).map(NodeID.init(rawValue:)) })
            guard let part = Base64URL.decode(answer.bytes), !part.isEmpty else {
                return try FormerRooms(plain: bytes)
            }
            bytes += part
        }
    }

    private func replaceRooms(by merged: MergedRooms, in view: View) async throws {
        var commands = try await removalsOfStoredRooms()
        var count = 0
        for room in merged.rooms {
            guard let saved = readRoom(room) else { continue }
            commands.append(.save(room.code, saved, nil))
            count += 1
        }
        let departed = (view.store?.departed ?? []).map {
            ServerInstance(id: $0.node, instance: $0.instance)
        }
        commands += departed.filter(merged.endedServers.contains).map { .stopped($0) }
        for batch in commands.batches(of: Self.commandsMax) {
            try await store.submit(batch, in: view.number)
        }
        log.notice(
            "rooms imported",
            metadata: ["rooms": "\(count)", "unreadable": "\(merged.rooms.count - count)"])
    }

    /// An earlier attempt, also one of release 0.4.0, may have stored rooms that have ended since.
    private func removalsOfStoredRooms() async throws -> [StoreCommand] {
        var removals: [StoreCommand] = []
        var last = StoreRow.Key.header
        while true {
            let page = try await store.read { [last] reader throws(StoreFailure) in
                try reader.rows(after: last, bytesMax: Self.rowBytesMax)
            }
            for case .room(let code, let room?) in page {
                removals.append(.remove(code, instance: room.instance, nil))
            }
            guard let key = page.last?.key, key <= .room(.max) else { return removals }
            last = key
        }
    }
}

extension ClusterSnapshot {
    /// The members whose state directories may have files to import. One that has failed or left counts
    /// until an operator forgets it.
    fileprivate var formerDisks: [ClusterMember] {
        members.filter {
            $0.metadata.disk != 0 && !VoterID(node: $0.id, disk: $0.metadata.disk).isVolatile
                && !isOfOtherCluster($0)
        }
    }
}
