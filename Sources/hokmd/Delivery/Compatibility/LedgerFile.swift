internal import Game
internal import Store

/// Runs transactions on `results.db`, which it opens, creates and repairs. Every method blocks.
///
/// A failure undoes the running transaction and keeps all earlier ones. A damaged file is rebuilt
/// from its intact rows, and then put aside (docs/decisions/files.md).
final class LedgerFile {
    /// Entries that may be gone from this ledger.
    struct Loss {
        let problem: StoreProblem
        /// What is known about them, for operators.
        let detail: String
        let at = ContinuousClock.now
    }

    private struct Repair {
        let problem: StoreProblem
        /// Why the latest attempt has failed, and the time for the next one.
        var failure: (problem: StoreProblem, until: ContinuousClock.Instant)?
    }

    static let name = "results.db"

    let files: DatabaseFiles
    private let logBytesMax: Int
    private var connection: LedgerConnection?
    private var repair: Repair?
    /// With the changes of the running transaction.
    var state = LedgerConnection.State()
    /// The latest one.
    private(set) var loss: Loss?

    /// - Parameter logBytesMax: the size of the write-ahead log at which it is copied into the file.
    init(folder: String, logBytesMax: Int) {
        (files, self.logBytesMax) = (DatabaseFiles(path: "\(folder)/\(Self.name)"), logBytesMax)
    }

    var latestDue: Milliseconds? { connection?.latestDue }

    /// Opens the file if there is one.
    func open() throws(StoreProblem) { try attempt(creates: false) { _ in } }

    /// Runs a query. Without a file it has no rows.
    func read<Value>(
        _ text: String, _ values: [Database.Value] = [],
        _ decode: (Database.Row) throws(StoreProblem) -> Value
    ) throws(StoreProblem) -> [Value] {
        var rows: [Value] = []
        try attempt(creates: false) { connection throws(StoreProblem) in
            rows = []
            try connection.query(text, values) { row throws(StoreProblem) in
                rows.append(try decode(row))
            }
        }
        return rows
    }

    /// The entries that fit a condition. It removes the damaged ones that it meets, in the
    /// transaction.
    func rows(_ condition: String, _ values: [Database.Value]) throws(StoreProblem) -> [LedgerRow] {
        var removed: Set<Int64> = []
        while true {
            let found = try read(
                "SELECT \(LedgerRow.columns) FROM entries WHERE \(condition)", values
            ) {
                row throws(StoreProblem) -> (row: LedgerRow?, change: Int64, key: String) in
                let (decoded, change) = (LedgerRow(row), row.integer(0))
                // A row that is still found after its deletion has a damaged ID.
                if decoded == nil, removed.contains(change) { throw .damaged }
                return (decoded, change, row.text(1))
            }
            guard let damaged = found.first(where: { $0.row == nil }) else {
                return found.compactMap(\.row)
            }
            removed.insert(damaged.change)
            try removeDamaged(damaged.change, key: damaged.key)
        }
    }

    /// Runs a statement in the transaction, which it begins if necessary.
    func write(_ text: String, _ values: [Database.Value] = []) throws(StoreProblem) {
        try attempt(creates: true) { connection throws(StoreProblem) in
            try connection.begin()
            try connection.query(text, values) { _ in }
        }
    }

    /// Returns when the disk has all writes. It also fails if the file can't be opened.
    func commit() throws(StoreProblem) {
        try attempt(creates: false) { connection throws(StoreProblem) in
            guard connection.isInTransaction else { return }
            try connection.commit(state)
            guard connection.isInPlace else { throw .removed }
        }
    }

    func rollBack() {
        connection?.rollBack()
        state = connection?.committed ?? state
    }

    /// Has the file rebuilt at its next use.
    func scheduleRepair(of problem: StoreProblem) {
        rollBack()
        repair = repair ?? Repair(problem: problem)
    }

    /// Does what is due after a commit, but need not delay its effects.
    func maintain(syncsMark: Bool) {
        guard let connection, repair == nil else { return }
        if syncsMark { connection.mark.sync() }
        guard connection.database.logPages * LedgerSchema.pageBytes >= logBytesMax else { return }
        try? connection.database.checkpoint(truncatesLog: false)
    }

    /// Keeps the file under another name, and continues without entries.
    func putAside() throws(StoreProblem) {
        try commit()
        // After a crash between the renames, a mark without its file would report a loss.
        connection?.mark.record(0)
        connection?.mark.sync()
        close()
        try files.putAside()
        (state, repair) = (LedgerConnection.State(), nil)
    }

    /// Leaves the file to the next process.
    func close() {
        // The open connection may be all that is left of the entries.
        if connection?.isInPlace == false {
            scheduleRepair(of: .removed)
            try? open()
        }
        if repair == nil { connection?.database.checkpointOnClose() }
        connection = nil
    }

    /// Runs `body` unless there is no file. After damage it runs again on the rebuilt file, if that
    /// undoes no earlier write.
    private func attempt(
        creates: Bool, mayRepeat: Bool = true,
        _ body: (LedgerConnection) throws(StoreProblem) -> Void
    ) throws(StoreProblem) {
        let hasWrites = connection?.isInTransaction == true
        do throws(StoreProblem) {
            try connect(creates: creates)
            if let connection { try body(connection) }
        } catch {
            rollBack()
            guard error.isPermanent || (error == .removed && connection != nil) else { throw error }
            scheduleRepair(of: error)
            guard mayRepeat, !hasWrites else { throw error }
            try attempt(creates: creates, mayRepeat: false, body)
        }
    }

    private func connect(creates: Bool) throws(StoreProblem) {
        if repair?.problem == .removed, connection?.isInPlace == true { repair = nil }
        if let repair { try carryOut(repair) }
        guard connection == nil else { return }
        connection = try LedgerConnection(files, logBytesMax: logBytesMax)
        if connection == nil, creates {
            try files.prepare { database throws(StoreProblem) in
                try LedgerSchema.create(in: database, identity: state.identity)
                try database.execute("COMMIT")
            }
            try files.install()
            connection = try LedgerConnection(files, logBytesMax: logBytesMax)
            guard connection != nil else { throw .removed }
        }
        state = connection?.committed ?? state
    }

    // MARK: Damage

    /// With a new identity and no cursors, the ledger copies the entries of the others again.
    private func removeDamaged(_ change: Int64, key: String) throws(StoreProblem) {
        try write("INSERT INTO damaged SELECT * FROM entries WHERE change = ?", [.integer(change)])
        try write("DELETE FROM entries WHERE change = ?", [.integer(change)])
        try write("DELETE FROM cursors")
        state.identity = LedgerConnection.State().identity
        try write("UPDATE state SET identity = ?", [.bits(state.identity)])
        let name = String(key.prefix(SiteEntry.keyBytesMax)).debugDescription
        let detail = "only the entry \(name) was removed"
        if loss?.detail != detail { loss = Loss(problem: .damaged, detail: detail) }
    }

    private func carryOut(_ repair: Repair) throws(StoreProblem) {
        if let (problem, until) = repair.failure, .now < until { throw problem }
        let start = ContinuousClock.now
        var count = 0
        do throws(StoreProblem) {
            try files.prepare { new throws(StoreProblem) in count = try copyIntactRows(to: new) }
        } catch {
            // Each attempt may fill the disk for a moment, so they take a tenth of the time.
            self.repair?.failure = (error, .now + (.now - start) * 10)
            throw error
        }
        (connection, self.repair) = (nil, nil)
        loss = Loss(problem: repair.problem, detail: "it was rebuilt with \(count) entries")
        try files.install()
    }

    /// - Returns: their number.
    private func copyIntactRows(to new: Database) throws(StoreProblem) -> Int {
        try LedgerSchema.create(in: new, identity: LedgerConnection.State().identity)
        var old = connection?.database
        do throws(StoreProblem) {
            if old == nil, try files.exists() { old = try Database(path: files.path) }
        } catch { guard error.isPermanent else { throw error } }
        if let old {
            let put = try new.prepare(LedgerRow.put)
            try Salvage.read("entries", of: old) { row throws(StoreProblem) in
                if let row = LedgerRow(row) { try new.query(put, row.values) { _ in } }
            }
        }
        try new.execute(
            "UPDATE state SET head = (SELECT coalesce(max(change), 0) FROM entries); COMMIT")
        return Int(try new.integer("SELECT count(*) FROM entries"))
    }
}
