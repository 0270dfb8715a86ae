import Core
import Glibc
import Keys
import Platform
import StoreMessages
import StoreSQLite
import Testing

/// A state directory. To release a file without `close` is like a kill of its process.
final class Disk {
    static let key = Key(bytes: [UInt8](repeating: 1, count: 32))!
    static let otherKey = Key(bytes: [UInt8](repeating: 2, count: 32))!

    let folder = "/tmp/hokmd-replica-\(UInt64.random(in: 0 ... .max))"
    var path: String { folder + "/store.db" }
    var names: [String] { ((try? Folder.names(in: folder)) ?? []).sorted() }
    /// The databases besides `store.db`.
    var others: [String] { names.filter { !$0.contains("-") && $0 != "store.db" } }

    init() throws { try Folder.make(folder) }

    deinit {
        for name in names { remove("\(folder)/\(name)") }
        rmdir(folder)
    }

    func open(_ key: Key = key, sizeMax: Int = 1 << 30) -> ReplicaFile {
        ReplicaFile(folder: folder, sizeMax: sizeMax, keyring: Keyring(primary: key))
    }

    /// Stores `StoreRow.sample` in two batches, and stops.
    func fill() throws {
        let file = open()
        try file.append(Array(StoreRow.sample[..<2]))
        try file.append(Array(StoreRow.sample[2...]))
        file.close()
    }

    func bytes(_ ending: String = "") throws -> [UInt8] {
        try File.read(path + ending, bytesMax: 8 << 20)
    }

    func put(_ bytes: [UInt8], _ ending: String = "") throws {
        try AtomicFile.put(bytes, in: path + ending)
    }

    func edit(_ statement: String) throws {
        let database = try Database(path: path)
        database.checkpointOnClose()
        try database.execute(statement)
    }
}

extension StorePosition {
    static func at(_ number: UInt64, view: UInt64 = 3, lineage: UInt64 = 1 << 63) -> Self {
        Self(lineage: lineage, view: view, number: number, stamp: 7)
    }
}

extension StoreRow {
    /// The contents of the golden file, in their order.
    static var sample: [StoreRow] {
        var header = StoreHeader()
        (header.time, header.scheduleLead, header.owesUntil) = (1_000, 2_000, 3_000)
        header.stopped = [.init(id: .init(rawValue: 4), instance: 5)]
        return [
            .header(header), .room(0), .room(9, bytes: 900), .entry("/e", .scheduled, at: 4),
            .entry("a", .order, at: 1), .entry("b", .scheduled, at: 3),
            .entry("c", .settled, at: 2),
            .entry("d", .pruned, at: 1),
        ]
    }

    static func room(_ number: UInt32, bytes: Int = 100) -> Self {
        let record = [UInt8](repeating: UInt8(ascii: "R"), count: bytes)
        return .room(
            RoomID(number: number)!,
            SavedRoom(instance: .max, revision: 2, isExact: true, savedAt: 3, record: record))
    }

    static func entry(
        _ key: String, _ stage: StoredEntry.Stage, at time: Int64 = 0, bytes: Int = 100
    ) -> Self {
        var entry = SiteEntry(
            key: key, event: stage == .order ? nil : key.hasPrefix("/") ? .alarm : .matchEnded,
            webhookID: "msg_" + key, room: RoomID(number: 9), digest: 5, fingerprint: .max,
            time: UInt64(time), ref: stage == .pruned ? [] : [49],
            data: [UInt8](repeating: 50, count: stage == .pruned ? 0 : bytes))
        entry.isDelivered = stage == .settled || stage == .pruned
        return .entry(
            key,
            StoredEntry(
                entry, storedAt: .init(milliseconds: time),
                due: stage == .scheduled ? .init(milliseconds: time % 4) : nil, waited: 6)
        )
    }
}

extension ReplicaStorage {
    var all: [StoreRow] { get throws { try rows(after: nil, bytesMax: .max) } }

    func append(_ rows: [StoreRow], keepsLog: Bool = true) throws {
        let base = try state().position
        try write(
            [StoreBatch(base: base, position: .at((base?.number ?? 0) + 1), rows: rows)],
            keepsLog: keepsLog)
    }

    func resync(_ rows: [StoreRow], at position: StorePosition) throws {
        try writeDraft(rows, begins: true)
        try installDraft(at: position)
    }

    func logged(after number: UInt64, bytesMax: Int = .max) throws -> [UInt64]? {
        try batches(after: .at(number), bytesMax: bytesMax)?.map(\.position.number)
    }
}

func failure(_ problem: StoreProblem) -> StoreFailure {
    StoreFailure(
        problem.description(for: "store.db"),
        kind: problem == .full ? .full : problem.isPermanent ? .damaged : .other)
}

func testSeed() -> UInt64 {
    getenv("SEED").flatMap { UInt64(String(cString: $0)) } ?? .random(in: 0 ... .max)
}
