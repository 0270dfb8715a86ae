internal import Glibc
internal import Keys
internal import Platform
internal import StoreMessages

/// The next `store.db`, for a resync, a repair or the first start. Every method blocks.
///
/// It has no journal, so it is useless after any failure. Its release deletes it.
final class StoreDraft {
    static let ending = ".new"

    private(set) var writtenAt = ContinuousClock.now
    private let files: DatabaseFiles
    let tables: StoreTables
    private var unsyncedBytes = 0

    /// No step has to sync much more than this, and the pages that it has changed in the indexes.
    private static let unsyncedBytesMax = 4 << 20

    init(of files: DatabaseFiles, key: Key) throws(StoreProblem) {
        let path = files.path + Self.ending
        unlink(path)
        do { try PrivateFile.create(path, []) } catch { throw StoreProblem(error) }
        self.files = files
        tables = StoreTables(try Database(path: path))
        tables.isWiped = true
        try tables.use(key)
        try tables.database.execute(
            """
            PRAGMA journal_mode = OFF; PRAGMA synchronous = FULL; PRAGMA secure_delete = ON;
            \(StoreSchema.creation); PRAGMA cache_size = -2048
            """)
    }

    deinit { unlink(files.path + Self.ending) }

    func put(_ row: StoreRow) throws(StoreProblem) {
        try tables.put(row)
        unsyncedBytes = unsyncedBytes + row.byteCount
        writtenAt = .now
        guard unsyncedBytes >= Self.unsyncedBytesMax else { return }
        try tables.database.execute("COMMIT; BEGIN")
        unsyncedBytes = 0
    }

    /// Makes it the file that `DatabaseFiles` installs before the next opening, also after a crash.
    /// The caller must then release the draft and the connection to the former file.
    func finish(_ state: DiskState) throws(StoreProblem) {
        // The numbers continue, so that the counter also reveals a backup of the former file.
        tables.summary.state = state
        tables.summary.commit = CommitCounter(of: files).stored
        try tables.commit(withSpare: true)
        try tables.database.execute("PRAGMA journal_mode = WAL")
        guard rename(files.path + Self.ending, files.path + ".ready") == 0 else {
            throw StoreProblem(.last)
        }
    }

    /// Copies the intact entries and revocations of a file, and the header whose clock they follow.
    func copyEntries(of old: Database?, header: StoreHeader) throws(StoreProblem) {
        var header = header
        if let old {
            try Salvage.read("entries", of: old) { row throws(StoreProblem) in
                guard let stored = try? StoredEntry(checked: row.bytes(8)) else { return }
                // The clock of the spare summary is behind.
                header.time = max(header.time, stored.storedAt)
                try put(.entry(stored.entry.key, stored))
            }
            try Salvage.read("revocations", of: old) { row throws(StoreProblem) in
                if let revocation = try? Revocation(checked: row.bytes(2)) {
                    try put(.revocation(revocation))
                }
            }
        }
        try put(.header(header))
    }

    /// Copies the intact rows of a damaged file, and finishes.
    ///
    /// - Parameters:
    ///   - known: its summary, if it was open.
    ///   - keys: nil to give the rooms up.
    /// - Returns: what the draft has.
    func salvage(_ old: Database?, known: Summary?, keys: [Key]?) throws(StoreProblem) -> StoreUsage
    {
        var summary = known
        if let old {
            for table in ["summary", "spare"] {
                try Salvage.read(table, of: old) {
                    summary = summary ?? (try? Summary(checked: $0.bytes(1)))
                }
            }
            let ciphers = try (keys ?? []).map { key throws(StoreProblem) in try RecordCipher(key) }
            let unreadableRooms = try RoomTable.salvage(
                old, end: summary?.state.position?.number ?? .max, ciphers: ciphers, keep: put)
            if let keys, unreadableRooms > 0, tables.summary.usage.rooms == 0,
                !keys.contains(where: { $0.id == summary?.keyID })
            {
                throw .otherKey
            }
        }
        try copyEntries(of: old, header: summary?.header ?? StoreHeader())
        // Without a position, a disk with these rows would be mistaken for an empty one.
        var position =
            summary?.state.position ?? StorePosition(lineage: 0, view: 0, number: 0, stamp: 0)
        position.stamp = .random(in: 1 ... .max)
        try finish(DiskState(position: position, isDamaged: true))
        return tables.summary.usage
    }
}
