internal import CSQLite
internal import Glibc
internal import Platform
package import StoreMessages

/// A connection to an SQLite file, which it locks until it is released. Every call blocks.
package final class Database {
    /// A statement of this connection. It is valid as long as the connection.
    package struct Statement { fileprivate let handle: OpaquePointer? }

    package enum Value {
        case integer(Int64)
        case text(String)
        case blob([UInt8])
        case null
    }

    /// A row of a query. It is valid only in the closure that receives it.
    package struct Row {
        fileprivate let handle: OpaquePointer?

        package func isNull(_ column: CInt) -> Bool {
            sqlite3_column_type(handle, column) == SQLITE_NULL
        }

        package func integer(_ column: CInt) -> Int64 { sqlite3_column_int64(handle, column) }
        package func blob(_ column: CInt) -> [UInt8] { Array(bytes(column)) }
        package func text(_ column: CInt) -> String {
            String(decoding: bytes(column), as: UTF8.self)
        }

        package func bytes(_ column: CInt) -> UnsafeRawBufferPointer {
            let start = sqlite3_column_blob(handle, column)
            let count = start == nil ? 0 : Int(sqlite3_column_bytes(handle, column))
            return UnsafeRawBufferPointer(start: start, count: count)
        }
    }

    private var handle: OpaquePointer?
    private let wiper = PageWiper()
    private let logPagesCount = UnsafeMutablePointer<CInt>.allocate(capacity: 1)

    /// Opens an existing file, and reads nothing yet.
    package init(path: String) throws(StoreProblem) {
        logPagesCount.initialize(to: 0)
        try check(sqlite3_open_v2(path, &handle, SQLITE_OPEN_READWRITE | SQLITE_OPEN_NOMUTEX, nil))
        guard sqlite3_db_readonly(handle, "main") == 0 else { throw .readOnly }
        wiper.attach(to: handle)
        // A file that is refused or has been replaced must stay as it is.
        hokmd_sqlite_checkpoint_on_close(handle, 0)
        // The hook also turns off SQLite's own checkpoints, which would delay a commit.
        sqlite3_wal_hook(
            handle,
            { count, _, _, pages in
                count?.storeBytes(of: pages, as: CInt.self)
                return SQLITE_OK
            }, logPagesCount)
        // With an exclusive lock, the write-ahead log needs no shared memory.
        try execute("PRAGMA locking_mode = EXCLUSIVE")
    }

    deinit {
        while let statement = sqlite3_next_stmt(handle, nil) { sqlite3_finalize(statement) }
        sqlite3_close(handle)
        logPagesCount.deallocate()
    }

    /// Makes each commit wait for the disk, and overwrite what it deletes.
    package func beginWriting() throws(StoreProblem) {
        try execute(
            """
            PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL; PRAGMA temp_store = MEMORY;
            PRAGMA secure_delete = ON; PRAGMA cell_size_check = ON
            """)
    }

    /// The pages that were written to the write-ahead log since the last checkpoint.
    package var logPages: Int { Int(logPagesCount.pointee) }

    /// Copies the write-ahead log into the file.
    package func checkpoint(truncatesLog: Bool) throws(StoreProblem) {
        let mode = truncatesLog ? SQLITE_CHECKPOINT_TRUNCATE : SQLITE_CHECKPOINT_PASSIVE
        logPagesCount.pointee = 0
        try check(sqlite3_wal_checkpoint_v2(handle, nil, mode, nil, nil))
    }

    /// Writes all rows anew, which leaves nothing of deleted ones. It needs twice the file's size in `folder`.
    func vacuum(in folder: String) throws(StoreProblem) {
        let literal = folder.split(separator: "'", omittingEmptySubsequences: false).joined(
            separator: "''")
        // If this fails, later statements only use a temporary file instead of memory.
        defer { try? execute("PRAGMA temp_store = MEMORY; PRAGMA temp_store_directory = ''") }
        try execute("PRAGMA temp_store = FILE; PRAGMA temp_store_directory = '\(literal)'; VACUUM")
    }

    /// Makes the release of the connection copy the write-ahead log into the file, and delete it.
    package func checkpointOnClose() { hokmd_sqlite_checkpoint_on_close(handle, 1) }

    package func execute(_ text: String) throws(StoreProblem) {
        errno = 0
        try check(sqlite3_exec(handle, text, nil, nil, nil))
    }

    package func prepare(_ text: String) throws(StoreProblem) -> Statement {
        var statement: OpaquePointer?
        errno = 0
        try check(sqlite3_prepare_v2(handle, text, -1, &statement, nil))
        return Statement(handle: statement)
    }

    /// Runs a statement with copies of the values, and calls `body` for each row.
    package func query(
        _ statement: Statement, _ values: [Value], _ body: (Row) throws(StoreProblem) -> Void
    ) throws(StoreProblem) {
        let handle = statement.handle
        defer { sqlite3_reset(handle) }
        // `SQLITE_TRANSIENT`, which is a macro with a cast.
        let copy = unsafeBitCast(-1, to: sqlite3_destructor_type.self)
        for (index, value) in zip(CInt(1)..., values) {
            let result =
                switch value {
                case .integer(let number): sqlite3_bind_int64(handle, index, number)
                case .text(let text):
                    sqlite3_bind_text(handle, index, text, CInt(text.utf8.count), copy)
                case .blob([]): sqlite3_bind_zeroblob(handle, index, 0)
                case .blob(let bytes):
                    sqlite3_bind_blob(handle, index, bytes, CInt(bytes.count), copy)
                case .null: sqlite3_bind_null(handle, index)
                }
            try check(result)
        }
        errno = 0
        while true {
            let result = sqlite3_step(handle)
            guard result == SQLITE_ROW else { return try check(result) }
            try body(Row(handle: handle))
        }
    }

    package func integer(_ text: String) throws(StoreProblem) -> Int64 {
        let statement = try prepare(text)
        defer { sqlite3_finalize(statement.handle) }
        var result: Int64 = 0
        try query(statement, []) { result = $0.integer(0) }
        return result
    }

    /// Whether the pages and the indexes are consistent. This reads the whole file.
    package func isIntact() throws(StoreProblem) -> Bool {
        var isIntact = false
        do throws(StoreProblem) {
            try query(prepare("PRAGMA integrity_check(1)"), []) { isIntact = $0.text(0) == "ok" }
        } catch { guard error == .damaged else { throw error } }
        if !isIntact, hasReadFailed { throw .ioError }
        return isIntact
    }

    /// Throws unless the file has this application's ID and this version.
    package func requireFormat(_ application: Int64, version: Int64) throws(StoreProblem) {
        guard try integer("PRAGMA application_id") == application else {
            throw try integer("PRAGMA page_count") == 0 ? .damaged : .foreign
        }
        let stored = try integer("PRAGMA user_version")
        guard stored == version else { throw stored > version ? .newer : .damaged }
    }

    /// SQLite reports a read that fails with one of these numbers as corruption, although the next
    /// read may succeed (`SQLITE_IOERR_CORRUPTFS`). Each statement begins by clearing `errno`.
    private var hasReadFailed: Bool {
        let latest = errno
        var ofFile: CInt = 0
        sqlite3_file_control(handle, "main", SQLITE_FCNTL_LAST_ERRNO, &ofFile)
        return [EIO, ENXIO, ERANGE].contains { $0 == latest || $0 == ofFile }
    }

    private func check(_ result: CInt) throws(StoreProblem) {
        switch result {
        case SQLITE_OK, SQLITE_DONE: return
        case SQLITE_FULL: throw .full
        case SQLITE_READONLY, SQLITE_PERM: throw .readOnly
        case SQLITE_BUSY, SQLITE_LOCKED: throw .locked
        case SQLITE_NOTADB: throw .foreign
        case SQLITE_CORRUPT: throw hasReadFailed ? .ioError : .damaged
        // Our statements are valid, so the schema has changed. That is no corruption.
        case SQLITE_ERROR: throw hasReadFailed ? .ioError : .otherSchema
        case SQLITE_IOERR, SQLITE_CANTOPEN:
            // SQLite does not record the number of every failed write.
            let numbers = [errno, sqlite3_system_errno(handle)]
            let problems = numbers.map { StoreProblem(SystemError(number: $0)) }
            throw problems.first { $0 == .full || $0 == .readOnly } ?? .ioError
        default: throw .ioError
        }
    }
}
