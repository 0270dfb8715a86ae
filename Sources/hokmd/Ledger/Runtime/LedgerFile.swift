internal import Glibc
internal import Platform
internal import Store

/// The connection to `results.db`: it opens, creates and replaces the file, and runs transactions.
/// Every method blocks.
///
/// A failure undoes the running transaction and keeps all earlier ones. Only a damaged file is
/// given up, and it stays as `results.db.old`.
final class LedgerFile {
    private final class Connection {
        let database: Database
        var statements: [String: Database.Statement] = [:]
        var inodes: [UInt] = []
        var isInTransaction = false

        init(_ database: Database) { self.database = database }
    }

    static let name = "results.db"
    /// Three or four results fill such a page. Of 4 KiB, one result would leave half unused.
    static let pageBytes = 8_192
    /// "HokR" in ASCII.
    private static let applicationID: Int64 = 0x486F_6B52
    private static let version: Int64 = 1

    /// Format 1. An entry without an `event` is an order. `due` is in milliseconds since 1970, the
    /// other times are in seconds. `checksum` covers `ref` and `data`, since SQLite has none.
    private static let schema = """
        CREATE TABLE entries (
            change INTEGER PRIMARY KEY, key TEXT NOT NULL UNIQUE, event TEXT,
            webhook_id TEXT NOT NULL, room TEXT, digest INTEGER NOT NULL,
            fingerprint INTEGER NOT NULL, time INTEGER NOT NULL, timestamp INTEGER NOT NULL,
            delivered INTEGER NOT NULL, checksum INTEGER NOT NULL, due INTEGER,
            ref BLOB NOT NULL, data BLOB NOT NULL);
        CREATE INDEX orders ON entries (key) WHERE event IS NULL;
        CREATE INDEX events ON entries (time, key) WHERE event IS NOT NULL;
        CREATE INDEX undelivered ON entries (time, key) WHERE event IS NOT NULL AND delivered = 0;
        CREATE INDEX settled ON entries (time) WHERE event IS NOT NULL AND due IS NULL;
        CREATE INDEX schedule ON entries (due, key) WHERE due IS NOT NULL;
        CREATE TABLE cursors (node INTEGER PRIMARY KEY, identity INTEGER, change INTEGER);
        CREATE TABLE state (identity INTEGER, head INTEGER, undelivered INTEGER);
        CREATE TRIGGER added AFTER INSERT ON entries BEGIN UPDATE state SET head = new.change,
            undelivered = undelivered + (new.event IS NOT NULL AND new.delivered = 0); END;
        CREATE TRIGGER removed AFTER DELETE ON entries
            WHEN old.event IS NOT NULL AND old.delivered = 0
            BEGIN UPDATE state SET undelivered = undelivered - 1; END
        """

    private let path: String
    private let logBytesMax: Int
    private var connection: Connection?
    private var committedHead: UInt64 = 0
    private(set) var identity = UInt64.random(in: 1 ... .max)
    var head: UInt64 = 0
    /// Why the contents were lost, until the owner has handled it.
    var loss: StoreProblem?

    /// - Parameter logBytesMax: the size of the write-ahead log at which it is copied into the file.
    init(folder: String, logBytesMax: Int) {
        (path, self.logBytesMax) = ("\(folder)/\(Self.name)", logBytesMax)
    }

    /// The size of the file with its log.
    var bytes: Int { statuses.reduce(0) { $0 + $1.st_size } }

    private var statuses: [stat] {
        [path, path + "-wal"].map { path in
            var status = stat()
            return stat(path, &status) == 0 ? status : stat()
        }
    }

    /// Opens the file if there is one.
    func open() throws(StoreProblem) {
        try attempt { () throws(StoreProblem) in _ = try connect(creates: false) }
    }

    /// Runs a query. Without a file it has no rows.
    func read<Value>(
        _ text: String, _ values: [Database.Value] = [],
        _ decode: (Database.Row) throws(StoreProblem) -> Value
    ) throws(StoreProblem) -> [Value] {
        var rows: [Value] = []
        try attempt { () throws(StoreProblem) in
            guard let connection = try connect(creates: false) else { return }
            try connection.database.query(statement(text, of: connection), values) {
                row throws(StoreProblem) in rows.append(try decode(row))
            }
        }
        return rows
    }

    /// Runs a statement in the transaction, which it begins if necessary.
    func write(_ text: String, _ values: [Database.Value]) throws(StoreProblem) {
        try attempt { () throws(StoreProblem) in
            guard let connection = try connect(creates: true) else { throw .removed }
            if !connection.isInTransaction { try connection.database.execute("BEGIN") }
            connection.isInTransaction = true
            try connection.database.query(statement(text, of: connection), values) { _ in }
        }
    }

    /// Returns when the disk has all writes. It also fails if the file can't be opened.
    func commit() throws(StoreProblem) {
        try attempt { () throws(StoreProblem) in
            guard let connection = try connect(creates: false), connection.isInTransaction
            else { return }
            try connection.database.execute("COMMIT")
            (connection.isInTransaction, committedHead) = (false, head)
            guard connection.inodes != statuses.map(\.st_ino) else { return }
            // This saves all entries if only the log is gone, and keeps it from a replaced file.
            try? connection.database.checkpoint(truncatesLog: true)
            throw .removed
        }
    }

    func rollBack() {
        if connection?.isInTransaction == true { try? connection?.database.execute("ROLLBACK") }
        connection?.isInTransaction = false
        head = committedHead
    }

    /// Does what is due after a commit, but need not delay its effects.
    func maintain() {
        guard let database = connection?.database, database.logPages * Self.pageBytes >= logBytesMax
        else { return }
        try? database.checkpoint(truncatesLog: false)
    }

    /// Leaves the file to the next process.
    func close() {
        if connection?.inodes == statuses.map(\.st_ino) { connection?.database.checkpointOnClose() }
        connection = nil
    }

    private func attempt(_ body: () throws(StoreProblem) -> Void) throws(StoreProblem) {
        do { try body() } catch {
            rollBack()
            let isUnusable = error == .damaged || error == .foreign
            guard isUnusable || (error == .removed && connection != nil) else { throw error }
            (connection, loss) = (nil, error)
            (identity, head, committedHead) = (.random(in: 1 ... .max), 0, 0)
            for end in ["-wal", ""] where isUnusable {
                unlink("\(path).old\(end)")
                rename(path + end, "\(path).old\(end)")
            }
            throw error
        }
    }

    private func statement(_ text: String, of connection: Connection) throws(StoreProblem)
        -> Database.Statement
    {
        if let statement = connection.statements[text] { return statement }
        let statement = try connection.database.prepare(text)
        connection.statements[text] = statement
        return statement
    }

    /// Returns nil if there is no file, or its creation was interrupted.
    private func connect(creates: Bool) throws(StoreProblem) -> Connection? {
        if let connection { return connection }
        if access(path, F_OK) != 0 {
            guard errno == ENOENT else { throw StoreProblem(.last) }
            guard creates else { return nil }
            do { try PrivateFile.create(path, []) } catch { throw StoreProblem(error) }
        }
        let database = try Database(path: path)
        let isNew = try database.integer("PRAGMA page_count") == 0
        guard creates || !isNew else { return nil }
        if isNew { try format(database) }
        guard try database.integer("PRAGMA application_id") == Self.applicationID else {
            throw .foreign
        }
        let version = try database.integer("PRAGMA user_version")
        guard version == Self.version else { throw version > Self.version ? .newer : .damaged }
        // The triggers must also count the rows that `REPLACE` deletes.
        try database.execute(
            """
            PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL; PRAGMA temp_store = MEMORY;
            PRAGMA secure_delete = OFF; PRAGMA cell_size_check = ON; PRAGMA cache_size = -2048;
            PRAGMA recursive_triggers = ON; PRAGMA journal_size_limit = \(2 * logBytesMax)
            """)
        let stored = UInt64(bitPattern: try database.integer("SELECT identity FROM state"))
        guard stored != 0,
            let last = UInt64(exactly: try database.integer("SELECT head FROM state"))
        else { throw .damaged }
        let connection = Connection(database)
        connection.inodes = statuses.map(\.st_ino)
        (self.connection, identity, head, committedHead) = (connection, stored, last, last)
        return connection
    }

    /// This is one transaction, so after a failure or a crash the file is empty again.
    private func format(_ database: Database) throws(StoreProblem) {
        try database.execute(
            """
            PRAGMA page_size = \(Self.pageBytes); PRAGMA synchronous = FULL;
            BEGIN; PRAGMA auto_vacuum = FULL; \(Self.schema);
            PRAGMA application_id = \(Self.applicationID); PRAGMA user_version = \(Self.version);
            INSERT INTO state VALUES (\(Int64(bitPattern: identity)), 0, 0); COMMIT
            """)
    }
}
