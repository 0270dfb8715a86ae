package import StoreMessages

/// Reads the rows of a damaged table that are still readable.
///
/// SQLite ends a scan at the first damaged page. The scan then continues at the next row ID that
/// can be read, which an exponential search finds. The caller must verify each row's checksum.
package struct Salvage {
    private let database: Database
    private let rows, firstRow: Database.Statement

    /// Calls `body` for each row. It throws only for faults that can pass.
    ///
    /// - Parameter table: its first column must be its `INTEGER PRIMARY KEY`.
    package static func read(
        _ table: String, of database: Database, _ body: (Database.Row) throws(StoreProblem) -> Void
    ) throws(StoreProblem) {
        do throws(StoreProblem) {
            // With this, SQLite accepts a truncated file, and skips damaged parts of the schema.
            try database.execute("PRAGMA writable_schema = ON")
            // This sets a flag of the connection, and writes nothing.
            defer { try? database.execute("PRAGMA writable_schema = OFF") }
            let text = "SELECT * FROM \(table) WHERE rowid >= ? ORDER BY rowid"
            try Salvage(
                database: database, rows: database.prepare(text),
                firstRow: database.prepare(text + " LIMIT 1")
            ).read(body)
        } catch { guard error.isPermanent || error == .otherSchema else { throw error } }
    }

    /// No row of ours has a larger ID, so a row that seems to is damaged.
    private static let rowMax: Int64 = 1 << 60

    private func read(_ body: (Database.Row) throws(StoreProblem) -> Void) throws(StoreProblem) {
        var next: Int64? = -Self.rowMax
        while let start = next {
            var failed = start
            do throws(StoreProblem) {
                return try database.query(rows, [.integer(start)]) { row throws(StoreProblem) in
                    failed = max(start, min(row.integer(0), Self.rowMax) + 1)
                    try body(row)
                }
            } catch { guard error == .damaged else { throw error } }
            next = try firstReadable(after: failed)
        }
    }

    private func firstReadable(after failed: Int64) throws(StoreProblem) -> Int64? {
        var bad = failed
        var good = failed + 1
        while try !isReadable(good) {
            guard good < Self.rowMax else { return nil }
            bad = good
            good = good + (good - failed)
        }
        while good - bad > 1 {
            let middle = bad + (good - bad) / 2
            if try isReadable(middle) { good = middle } else { bad = middle }
        }
        return good < Self.rowMax ? good : nil
    }

    private func isReadable(_ start: Int64) throws(StoreProblem) -> Bool {
        do { try database.query(firstRow, [.integer(start)]) { _ in } } catch {
            guard error == .damaged else { throw error }
            return false
        }
        return true
    }
}
