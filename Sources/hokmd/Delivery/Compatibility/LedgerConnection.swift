internal import Game
internal import Store

/// An open `results.db` that has passed its checks. Every method blocks.
final class LedgerConnection {
    /// The table `state`, as far as `LedgerStorage` shows it.
    struct State {
        var identity = UInt64.random(in: 1 ... .max)
        var head: UInt64 = 0
    }

    let database: Database
    let mark: CommitMark
    /// As of the latest commit.
    private(set) var committed: State
    /// The latest time at which an entry was due when the file was opened.
    let latestDue: Milliseconds
    private(set) var isInTransaction = false
    private let files: DatabaseFiles
    private let inodes: [UInt]
    private var statements: [String: Database.Statement] = [:]

    /// Checking a file of this size delays a start by a few tenths of a second. In a larger one,
    /// `LedgerUpkeep` and the queries find damage.
    private static let checkedBytesMax = 32 << 20

    /// Nil if there is no file, or an empty one.
    init?(_ files: DatabaseFiles, logBytesMax: Int) throws(StoreProblem) {
        let opened = try files.exists() ? try Database(path: files.path) : nil
        (self.files, mark) = (files, CommitMark(of: files))
        guard let opened, try opened.integer("PRAGMA page_count") > 0 else {
            guard mark.stored == 0 else { throw .commitsMissing }
            return nil
        }
        database = opened
        try LedgerSchema.requireFormat(of: opened)
        committed = State(
            identity: UInt64(bitPattern: try opened.integer("SELECT identity FROM state")),
            head: UInt64(bitPattern: try opened.integer("SELECT head FROM state")))
        guard committed.head >= mark.stored else { throw .commitsMissing }
        guard committed.identity != 0, committed.head < 1 << 60 else { throw .damaged }
        if files.bytes <= Self.checkedBytesMax, try !opened.isIntact() { throw .damaged }
        try opened.beginWriting()
        // The triggers must also count the rows that `REPLACE` deletes.
        try opened.execute(
            """
            PRAGMA cache_size = -2048; PRAGMA recursive_triggers = ON;
            PRAGMA journal_size_limit = \(2 * logBytesMax)
            """)
        try LedgerSchema.complete(opened)
        latestDue = try opened.integer("SELECT max(due) FROM entries WHERE due < 1 << 60")
        inodes = files.inodes
    }

    /// False if another program has deleted or replaced the files.
    var isInPlace: Bool { inodes == files.inodes }

    func query(
        _ text: String, _ values: [Database.Value],
        _ body: (Database.Row) throws(StoreProblem) -> Void
    ) throws(StoreProblem) {
        let statement =
            if let known = statements[text] { known } else { try database.prepare(text) }
        statements[text] = statement
        try database.query(statement, values, body)
    }

    func begin() throws(StoreProblem) {
        if !isInTransaction { try database.execute("BEGIN") }
        isInTransaction = true
    }

    func commit(_ state: State) throws(StoreProblem) {
        try database.execute("COMMIT")
        if state.head != committed.head { mark.record(state.head) }
        (isInTransaction, committed) = (false, state)
    }

    func rollBack() {
        if isInTransaction { try? database.execute("ROLLBACK") }
        isInTransaction = false
    }
}
