internal import CSQLite
internal import Glibc
internal import Platform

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

        fileprivate func bytes(_ column: CInt) -> UnsafeRawBufferPointer {
            let start = sqlite3_column_blob(handle, column)
            let count = start == nil ? 0 : Int(sqlite3_column_bytes(handle, column))
            return UnsafeRawBufferPointer(start: start, count: count)
        }
    }

    private var handle: OpaquePointer?
    private let logPagesCount = UnsafeMutablePointer<CInt>.allocate(capacity: 1)

    /// Opens an existing file, and reads nothing yet.
    package init(path: String) throws(StoreProblem) {
        logPagesCount.initialize(to: 0)
        try check(sqlite3_open_v2(path, &handle, SQLITE_OPEN_READWRITE | SQLITE_OPEN_NOMUTEX, nil))
        guard sqlite3_db_readonly(handle, "main") == 0 else { throw .readOnly }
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

    /// The pages that were written to the write-ahead log since the last checkpoint.
    package var logPages: Int { Int(logPagesCount.pointee) }

    /// Copies the write-ahead log into the file.
    package func checkpoint(truncatesLog: Bool) throws(StoreProblem) {
        let mode = truncatesLog ? SQLITE_CHECKPOINT_TRUNCATE : SQLITE_CHECKPOINT_PASSIVE
        logPagesCount.pointee = 0
        try check(sqlite3_wal_checkpoint_v2(handle, nil, mode, nil, nil))
    }

    /// Makes the release of the connection copy the write-ahead log into the file, and delete it.
    package func checkpointOnClose() { hokmd_sqlite_checkpoint_on_close(handle, 1) }

    package func execute(_ text: String) throws(StoreProblem) {
        try check(sqlite3_exec(handle, text, nil, nil, nil))
    }

    package func prepare(_ text: String) throws(StoreProblem) -> Statement {
        var statement: OpaquePointer?
        try check(sqlite3_prepare_v2(handle, text, -1, &statement, nil))
        return Statement(handle: statement)
    }

    /// Runs a statement that returns no rows, with as many of the two parameters as are given.
    func run(_ statement: Statement, _ key: Int64? = nil, _ value: [UInt8]? = nil)
        throws(StoreProblem)
    {
        defer { sqlite3_reset(statement.handle) }
        if let key { sqlite3_bind_int64(statement.handle, 1, key) }
        let result = value?.withUnsafeBytes { bytes in
            sqlite3_bind_blob(statement.handle, 2, bytes.baseAddress, CInt(bytes.count), nil)
            return sqlite3_step(statement.handle)
        }
        try check(result ?? sqlite3_step(statement.handle))
    }

    /// Runs a query for an integer and, optionally, a blob. The blob is valid during `body` only.
    func rows(
        _ text: String, _ body: (Int64, UnsafeRawBufferPointer) throws(StoreProblem) -> Void
    ) throws(StoreProblem) {
        let statement = try prepare(text).handle
        defer { sqlite3_finalize(statement) }
        while true {
            let result = sqlite3_step(statement)
            guard result == SQLITE_ROW else { return try check(result) }
            let row = Row(handle: statement)
            try body(row.integer(0), row.bytes(1))
        }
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
        while true {
            let result = sqlite3_step(handle)
            guard result == SQLITE_ROW else { return try check(result) }
            try body(Row(handle: handle))
        }
    }

    package func integer(_ text: String) throws(StoreProblem) -> Int64 {
        var result: Int64 = 0
        try rows(text) { value, _ in result = value }
        return result
    }

    private func check(_ result: CInt) throws(StoreProblem) {
        switch result {
        case SQLITE_OK, SQLITE_DONE: return
        case SQLITE_FULL: throw .full
        case SQLITE_READONLY, SQLITE_PERM: throw .readOnly
        case SQLITE_BUSY: throw .locked
        case SQLITE_NOTADB: throw .foreign
        // Our statements are valid, so `SQLITE_ERROR` means that the schema has changed.
        case SQLITE_CORRUPT, SQLITE_ERROR: throw .damaged
        case SQLITE_IOERR, SQLITE_CANTOPEN:
            // SQLite does not record the number of every failed write.
            let numbers = [errno, sqlite3_system_errno(handle)]
            let problems = numbers.map { StoreProblem(SystemError(number: $0)) }
            throw problems.first { $0 == .full || $0 == .readOnly } ?? .ioError
        default: throw .ioError
        }
    }
}
