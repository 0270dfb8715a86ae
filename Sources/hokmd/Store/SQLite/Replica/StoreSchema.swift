internal import Core
internal import StoreMessages

/// The formats of `store.db`. A file has format 4 while a room is open in its `BatchLog`, and else format 3. Format 2
/// lacks the table `bases`, and format 1 also `revocations` and `users`.
///
/// Each `value` is a `WireValue` with a seal or a checksum, since SQLite has none. The other columns
/// repeat parts of it for the indexes.
///
/// | table | value | protection |
/// |---|---|---|
/// | `summary` | the `Summary`; a second row has the latest commit after which the file was wiped | checksum |
/// | `spare` | the same at the latest change of view or key, in case the other page is damaged | checksum |
/// | `rooms` | a room of the `RoomTable`, under the number of its code | `RecordCipher` |
/// | `bases` | an earlier record of a room from release 0.6.0, under `basesStart` plus that number | `RecordCipher` |
/// | `log` | a `LoggedBatch`, under `logStart` plus its number | `RecordCipher` |
/// | `entries` | a `StoredEntry`; orders and pruned results have no `event` | checksum |
/// | `revocations` | a `Revocation`, under its user | checksum |
/// | `users` | none; it is the `UserIndex` of `entries` | |
enum StoreSchema {
    /// A commit writes each changed page whole, and a move changes one.
    static let pageBytes = 1_024
    /// "HokS" in ASCII.
    static let applicationID: Int64 = 0x486F_6B53
    static let version: Int64 = 3
    static let versionWithOpenRooms: Int64 = 4
    /// Above all codes. A seal covers the ID of its row, so a batch can't pass for a room.
    static let logStart: Int64 = 1 << 32
    static let basesStart: Int64 = 1 << 56

    /// It begins a transaction that the caller must commit.
    static let creation = """
        PRAGMA page_size = \(pageBytes); PRAGMA auto_vacuum = INCREMENTAL; BEGIN;
        PRAGMA application_id = \(applicationID); PRAGMA user_version = \(version);
        CREATE TABLE summary (id INTEGER PRIMARY KEY, value BLOB);
        CREATE TABLE rooms (id INTEGER PRIMARY KEY, value BLOB);
        CREATE TABLE log (id INTEGER PRIMARY KEY, value BLOB);
        CREATE TABLE entries (
            id INTEGER PRIMARY KEY, key TEXT UNIQUE, event TEXT, time INTEGER, delivered INTEGER,
            stage INTEGER, stored_at INTEGER, due INTEGER, value BLOB);
        CREATE INDEX orders ON entries (key) WHERE stage = 0;
        CREATE INDEX events ON entries (time, key) WHERE event IS NOT NULL;
        CREATE INDEX undelivered ON entries (time, key) WHERE event IS NOT NULL AND delivered = 0;
        CREATE INDEX schedule ON entries (due, key) WHERE due IS NOT NULL;
        CREATE INDEX ages ON entries (stage, stored_at, key);
        CREATE TABLE spare (id INTEGER PRIMARY KEY, value BLOB);
        \(additionsOfFormat2); \(additionsOfFormat3)
        """

    static let additionsOfFormat3 = "CREATE TABLE bases (id INTEGER PRIMARY KEY, value BLOB)"

    static let additionsOfFormat2 = """
        CREATE TABLE revocations (id INTEGER PRIMARY KEY, stored_at INTEGER, value BLOB);
        CREATE INDEX revocation_ages ON revocations (stored_at);
        CREATE TABLE users (
            bucket INTEGER, user INTEGER, entry INTEGER, PRIMARY KEY (bucket, user, entry)) WITHOUT ROWID
        """
}

/// The values that every commit changes, in one row. So a move writes only this row's page and one of the log.
struct Summary {
    /// The number for the `CommitCounter`.
    var commit: UInt64 = 0
    /// The cluster key of all seals.
    var keyID: UInt32 = 0
    var state = DiskState()
    var header = StoreHeader()
    /// As if `results-size` were 0.
    var usage = StoreUsage()
    /// With the pruned ones.
    var entryRows = 0
    var logBytes = 0
}

extension Summary: WireValue {
    func write(to writer: inout WireWriter) {
        writer.fixed(commit)
        writer.fixed(keyID)
        state.write(to: &writer)
        header.write(to: &writer)
        usage.write(to: &writer)
        for count in [entryRows, logBytes] { writer.fixed(Int64(count)) }
    }

    @_lifetime(reader: copy reader)
    init(from reader: inout WireReader) throws(WireError) {
        commit = try reader.fixed()
        keyID = try reader.fixed()
        state = try DiskState(from: &reader)
        header = try StoreHeader(from: &reader)
        usage = try StoreUsage(from: &reader)
        entryRows = try Int(reader.fixed(Int64.self))
        logBytes = try Int(reader.fixed(Int64.self))
    }
}

extension StoredEntry {
    /// The columns from `key` to `due`.
    var indexed: [Database.Value] {
        [
            .text(entry.key),
            entry.event.flatMap { entry.isPruned ? nil : .text($0.rawValue) } ?? .null,
            .number(entry.time), .integer(entry.isDelivered ? 1 : 0), .number(stage.rawValue),
            .integer(storedAt.milliseconds),
            due.flatMap { stage == .scheduled ? .integer($0.milliseconds) : nil } ?? .null,
        ]
    }

    /// Decodes a whole row of `entries`, and verifies each column.
    init(row: Database.Row) throws(StoreProblem) {
        try self.init(checked: row.bytes(8))
        for (column, value) in zip(CInt(1)..., indexed) {
            let isEqual =
                switch value {
                case .null: row.isNull(column)
                case .integer(let number): !row.isNull(column) && row.integer(column) == number
                case .text(let text): row.text(column) == text
                case .blob(let bytes): row.blob(column) == bytes
                }
            guard isEqual else { throw .damaged }
        }
    }
}

extension Database.Value {
    static func number(_ number: some BinaryInteger) -> Self { .integer(Int64(clamping: number)) }
}
