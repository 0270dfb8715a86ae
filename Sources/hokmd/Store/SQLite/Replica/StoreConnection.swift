internal import Glibc
internal import Platform
internal import StoreMessages

/// An open `store.db` that has all its commits. Every method blocks.
final class StoreConnection {
    let tables: StoreTables
    private let files: DatabaseFiles
    private let counter: CommitCounter
    private let writeAheadBytesMax: Int
    /// A migrated file keeps the size of its pages.
    private let pageBytes: Int
    private var identity: [Int] = []
    /// Whether the write-ahead log and the cache may have what an erasure has deleted.
    private var owesWipe = false
    private var upkeepAt = ContinuousClock.now
    /// The row after which the scrub continues, and when.
    private var scrub: (key: StoreRow.Key?, at: ContinuousClock.Instant) = (nil, .now)

    /// Checking a file of this size delays a start by a few tenths of a second.
    private static let checkedBytesMax = 32 << 20
    /// Rewriting a file of this size delays a start by seconds. A gigabyte would outlast a service manager's patience.
    private static let rewrittenBytesMax = 128 << 20
    /// A step takes a few milliseconds, and a gigabyte half an hour.
    private static let bytesPerUpkeep = 512 << 10
    private static let upkeepInterval = Duration.milliseconds(900)
    private static let scrubInterval = Duration.seconds(86_400)

    /// Nil if there has been no file yet.
    init?(_ files: DatabaseFiles, writeAheadBytesMax: Int) throws(StoreProblem) {
        self.files = files
        counter = CommitCounter(of: files)
        self.writeAheadBytesMax = writeAheadBytesMax
        guard try files.exists() else {
            guard counter.stored == 0 else { throw .commitsMissing }
            return nil
        }
        let database = try Database(path: files.path)
        let format = try min(
            max(database.integer("PRAGMA user_version"), 1), StoreSchema.versionWithOpenRooms)
        try database.requireFormat(StoreSchema.applicationID, version: format)
        pageBytes = Int(try database.integer("PRAGMA page_size"))
        tables = StoreTables(database)
        let summaries = try tables.read("SELECT value FROM summary WHERE id = 1") {
            row throws(StoreProblem) in try Summary(checked: row.bytes(0))
        }
        guard let summary = summaries.first else { throw .damaged }
        guard summary.commit >= counter.stored else { throw .commitsMissing }
        tables.summary = summary
        tables.hasUnreadMoves = format == StoreSchema.versionWithOpenRooms
        let wiped = try tables.read("SELECT value FROM summary WHERE id = 2") { $0.integer(0) }
        tables.isWiped = wiped == [Int64(clamping: summary.commit)]
        try database.beginWriting()
        try database.execute(
            "PRAGMA cache_size = -4096; PRAGMA journal_size_limit = \(2 * writeAheadBytesMax)")
        // After a crash or a failed sync, the last commit may be only in the kernel's cache. A
        // checkpoint syncs the write-ahead log before it needs any space. The crash may also have
        // interrupted an erasure.
        do { try database.checkpoint(truncatesLog: true) } catch {
            guard error == .full else { throw error }
            owesWipe = true
        }
        identity = presentIdentity
        if summary.state.position != nil { counter.record(summary.commit) }
        guard format < StoreSchema.version else { return }
        try transaction { tables throws(StoreProblem) in
            if format == 1 { try UserIndex(tables: tables).migrate() }
            try database.execute(
                "\(StoreSchema.additionsOfFormat3); PRAGMA user_version = \(StoreSchema.version)")
        }
    }

    /// False if another program has deleted, replaced or overwritten the files.
    var isInPlace: Bool { identity == presentIdentity }

    /// Only checkpoints change the time of the main file.
    private var presentIdentity: [Int] {
        var file = stat()
        var log = stat()
        stat(files.path, &file)
        stat(files.path + "-wal", &log)
        return [
            Int(bitPattern: file.st_ino), Int(bitPattern: log.st_ino), file.st_mtim.tv_sec,
            file.st_mtim.tv_nsec,
        ]
    }

    /// Checks the tables, the rooms, and the pages of a small file. The scrub checks the rest.
    func verify() throws(StoreProblem) {
        if files.bytes <= Self.checkedBytesMax, try !tables.database.isIntact() { throw .damaged }
        _ = try tables.database.prepare(
            "SELECT 1 FROM entries, rooms, bases, log, spare, revocations, users")
        guard tables.sealing != nil else { return }
        for code in try tables.roomCodes() where try tables.rooms.room(code) == nil {
            throw .damaged
        }
    }

    /// Returns when the disk has the changes.
    func transaction(_ body: (StoreTables) throws(StoreProblem) -> Void) throws(StoreProblem) {
        let before = tables.summary
        let key = tables.sealing?.key
        do throws(StoreProblem) {
            try tables.run("BEGIN")
            try body(tables)
            let old = before.state.position
            let new = tables.summary.state.position
            try tables.commit(
                withSpare: old?.lineage != new?.lineage || old?.view != new?.view
                    || before.keyID != tables.summary.keyID)
        } catch {
            // This fails if SQLite has rolled the transaction back by itself.
            try? tables.run("ROLLBACK")
            // A new cipher, since a copy of the former one would repeat its nonces.
            tables.summary = before
            tables.openRooms.rollBack()
            tables.sealing = nil
            if let key { try tables.use(key) }
            // The next transaction can then reuse the space of the write-ahead log.
            if error == .full { try? checkpoint() }
            throw error
        }
        guard isInPlace else { throw .removed }
        counter.record(tables.summary.commit)
    }

    /// Commits the end of an erasure, and then the files have no earlier state of any row.
    ///
    /// The log goes first, in steps that fit into the write-ahead log. No listed replica needs it,
    /// because a primary makes a batch only when all of them have the earlier ones.
    func erasingTransaction(_ body: (StoreTables) throws(StoreProblem) -> Void) throws(StoreProblem)
    {
        while tables.summary.logBytes > 0 {
            let rest = max(0, tables.summary.logBytes - writeAheadBytesMax / 2)
            try transaction { tables throws(StoreProblem) in try tables.log.trim(to: rest) }
            try checkpoint()
        }
        try transaction { tables throws(StoreProblem) in
            try body(tables)
            try tables.rooms.removeBases()
        }
        owesWipe = true
        try checkpoint()
    }

    /// Leaves a file of the format that release 0.6.0 opens, and in which damage costs only the rooms that it hits.
    func foldRooms() throws(StoreProblem) {
        guard tables.hasUnreadMoves || !tables.openRooms.isEmpty else { return }
        try transaction { tables throws(StoreProblem) in try tables.log.foldRooms() }
    }

    /// Removes what release 0.4.0 has deleted from the file without overwriting it.
    func wipeOnce() throws(StoreProblem) {
        guard !tables.isWiped, files.bytes <= Self.rewrittenBytesMax else { return }
        owesWipe = true
        // `maintain` repeats a checkpoint that fails.
        defer { try? checkpoint() }
        try tables.database.vacuum(in: Folder.containing(files.path))
        tables.isWiped = true
        try transaction { _ in }
    }

    /// Does what need not delay a commit. The scrub verifies all rows after each start and once a
    /// day, so that damage is found while other replicas still have them.
    func maintain() throws(StoreProblem) {
        if tables.database.logPages * pageBytes >= writeAheadBytesMax {
            try checkpoint()
        }
        guard upkeepAt <= .now else { return }
        upkeepAt = .now + Self.upkeepInterval
        guard isInPlace else { throw .removed }
        counter.sync()
        if owesWipe { try checkpoint() }
        if scrub.at <= .now {
            scrub.key = try tables.rows(after: scrub.key, bytesMax: Self.bytesPerUpkeep).last?.key
            if scrub.key == nil { scrub.at = .now + Self.scrubInterval }
        }
        let pages = Self.bytesPerUpkeep / pageBytes
        if try tables.database.integer("PRAGMA freelist_count") > 2 * pages {
            try tables.database.execute("PRAGMA incremental_vacuum(\(pages))")
        }
    }

    private func checkpoint() throws(StoreProblem) {
        guard isInPlace else { throw .removed }
        defer { identity = identity.prefix(2) + presentIdentity.suffix(2) }
        try tables.database.checkpoint(truncatesLog: owesWipe)
        // `PageWiper` does not reach the cache, whose pages would return to the write-ahead log.
        if owesWipe { try tables.database.execute("PRAGMA shrink_memory") }
        owesWipe = false
    }
}
