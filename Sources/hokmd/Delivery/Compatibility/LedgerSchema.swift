internal import Store

/// The format of `results.db`.
enum LedgerSchema {
    /// Three or four results fill such a page. Of 4 KiB, one result would leave half unused.
    static let pageBytes = 8_192
    /// "HokR" in ASCII.
    private static let applicationID: Int64 = 0x486F_6B52
    private static let version: Int64 = 1

    /// Format 1. An entry without an `event` is an order. `due` is a time of `StoredLedger.now`, the
    /// other times are seconds since 1970. `checksum` covers `ref` and `data`, since SQLite has none.
    private static let tables = """
        CREATE TABLE entries (
            change INTEGER PRIMARY KEY, key TEXT NOT NULL UNIQUE, event TEXT,
            webhook_id TEXT NOT NULL, room TEXT, digest INTEGER NOT NULL,
            fingerprint INTEGER NOT NULL, time INTEGER NOT NULL, timestamp INTEGER NOT NULL,
            delivered INTEGER NOT NULL, checksum INTEGER NOT NULL, due INTEGER,
            ref BLOB NOT NULL, data BLOB NOT NULL);
        CREATE INDEX orders ON entries (key) WHERE event IS NULL;
        CREATE INDEX events ON entries (time, key) WHERE event IS NOT NULL;
        CREATE INDEX undelivered ON entries (time, key) WHERE event IS NOT NULL AND delivered = 0;
        CREATE INDEX schedule ON entries (due, key) WHERE due IS NOT NULL;
        CREATE TABLE cursors (node INTEGER PRIMARY KEY, identity INTEGER, change INTEGER);
        CREATE TABLE state (identity INTEGER, head INTEGER, undelivered INTEGER);
        CREATE TRIGGER added AFTER INSERT ON entries BEGIN UPDATE state SET head = new.change,
            undelivered = undelivered + (new.event IS NOT NULL AND new.delivered = 0); END;
        CREATE TRIGGER removed AFTER DELETE ON entries
            WHEN old.event IS NOT NULL AND old.delivered = 0
            BEGIN UPDATE state SET undelivered = undelivered - 1; END
        """

    /// Columns that release 0.3.0 ignores, and leaves NULL in the rows that it writes.
    ///
    /// - `fields_checksum` covers the fields that `checksum` does not.
    /// - `stored` is this node's time of the row. `time` comes from another node's clock.
    /// - `owed` is a `LedgerRow.Debt`. Such a row is never pruned.
    /// - `waited` is the sum of the delays between attempts, in milliseconds.
    ///
    /// The table `damaged` keeps the rows whose checksums were wrong, for the operator.
    private static let additions = """
        ALTER TABLE entries ADD fields_checksum INTEGER; ALTER TABLE entries ADD stored INTEGER;
        ALTER TABLE entries ADD owed INTEGER; ALTER TABLE entries ADD waited INTEGER;
        DROP INDEX IF EXISTS settled;
        CREATE INDEX expendable ON entries (coalesce(stored, time))
            WHERE event IS NOT NULL AND owed IS NULL;
        CREATE INDEX stakes ON entries (owed) WHERE owed = \(LedgerRow.Debt.stake.rawValue);
        CREATE TABLE damaged AS SELECT * FROM entries WHERE 0
        """

    /// Gives an empty database its tables, in a transaction that the caller must commit.
    static func create(in database: Database, identity: UInt64) throws(StoreProblem) {
        try database.execute(
            """
            PRAGMA page_size = \(pageBytes); PRAGMA auto_vacuum = FULL;
            PRAGMA recursive_triggers = ON; BEGIN; \(tables); \(additions);
            PRAGMA application_id = \(applicationID); PRAGMA user_version = \(version);
            INSERT INTO state VALUES (\(Int64(bitPattern: identity)), 0, 0)
            """)
    }

    static func requireFormat(of database: Database) throws(StoreProblem) {
        try database.requireFormat(applicationID, version: version)
    }

    /// Adds what a file of release 0.3.0 lacks, and throws if a table or a column is missing.
    static func complete(_ database: Database) throws(StoreProblem) {
        let added = "SELECT count(*) FROM pragma_table_info('entries') WHERE name = 'waited'"
        if try database.integer(added) == 0 { try database.execute("BEGIN; \(additions); COMMIT") }
        try database.execute(
            "SELECT \(LedgerRow.columns), (SELECT node FROM cursors) FROM entries LIMIT 0")
    }
}
