package import Core
package import StoreMessages

/// Reads a ledger's `results.db`, and changes nothing in it. Every call blocks.
///
/// Format 1 has one row of the table `entries` for each order, result or other event, in the order of their
/// latest changes. An event without `due` was delivered or given up. `checksum` covers `ref` and `data`. Only
/// release 0.4.0 has the column `fields_checksum`, which covers the rest.
package struct ResultsFile {
    /// In the order of the table.
    private enum Column: CInt {
        case change, key, event, webhookID, room, digest, fingerprint, time, timestamp, delivered
        case checksum, due, ref, data, fieldsChecksum
    }

    private let files: DatabaseFiles
    private let database: Database
    /// The number of entries; nil if the file is too damaged to tell.
    package let count: Int?

    /// "HokR" in ASCII.
    private static let applicationID: Int64 = 0x486F_6B52
    /// Later times are damage, and could not be encoded.
    private static let secondsMax: UInt64 = 1 << 37

    /// Nil if the folder has no such file, or an empty one.
    package init?(_ former: FormerFiles) throws(StoreProblem) {
        files = former.results
        guard try files.exists() else {
            guard CommitCounter(of: files).stored == 0 else { throw .commitsMissing }
            return nil
        }
        database = try Database(path: files.path)
        do throws(StoreProblem) {
            guard try database.integer("PRAGMA page_count") > 0 else { return nil }
            try database.requireFormat(Self.applicationID, version: 1)
            // The condition makes SQLite count the index, which shows rows that a damaged table hides.
            count = Int(try database.integer("SELECT count(*) FROM entries WHERE key >= ''"))
        } catch {
            guard error == .damaged else { throw error }
            count = nil
        }
    }

    /// Passes each intact entry to `add`. It throws only for faults that can pass.
    ///
    /// - Returns: why entries are missing; nil if none is.
    package func read(to add: (StoreRow) -> Void) throws(StoreProblem) -> StoreProblem? {
        var intact = 0
        try Salvage.read("entries", of: database) { row in
            guard let stored = Self.entry(in: row) else { return }
            intact += 1
            add(.entry(stored.entry.key, stored))
        }
        guard intact == count, let head = try? database.integer("SELECT head FROM state") else {
            return .damaged
        }
        return head < CommitCounter(of: files).stored ? .commitsMissing : nil
    }

    /// The nodes from whose ledgers this one has copied entries, at any time.
    package func peers() throws(StoreProblem) -> [NodeID] {
        var nodes: [NodeID] = []
        let statement = try database.prepare("SELECT node FROM cursors")
        try database.query(statement, []) {
            nodes.append(NodeID(rawValue: UInt64(bitPattern: $0.integer(0))))
        }
        return nodes
    }

    /// Nil if the row is damaged.
    private static func entry(in row: Database.Row) -> StoredEntry? {
        func number(_ column: Column) -> UInt64 { UInt64(bitPattern: row.integer(column.rawValue)) }
        func text(_ column: Column) -> String { row.text(column.rawValue) }
        func isNull(_ column: Column) -> Bool { row.isNull(column.rawValue) }

        var entry = SiteEntry(
            key: text(.key), event: WebhookEvent(rawValue: text(.event)),
            webhookID: text(.webhookID), room: RoomID(text(.room)), digest: number(.digest),
            fingerprint: number(.fingerprint), time: number(.time), ref: [], data: [])
        entry.timestamp = number(.timestamp)
        entry.isDelivered = number(.delivered) != 0
        guard entry.isOrder == isNull(.event), max(entry.time, entry.timestamp) < secondsMax,
            max(entry.key.utf8.count, entry.webhookID.utf8.count) <= SiteEntry.keyBytesMax
        else { return nil }
        if !isNull(.fieldsChecksum) {
            var fields = WireWriter()
            fields.fixed(number(.change))
            entry.write(to: &fields)
            guard ShortHash.number(of: fields.bytes) == number(.fieldsChecksum) else { return nil }
        }
        entry.ref = row.blob(Column.ref.rawValue)
        entry.data = row.blob(Column.data.rawValue)
        guard ShortHash.number(of: entry.ref + entry.data) == number(.checksum) else { return nil }
        return StoredEntry(entry, storedAt: .start, due: isNull(.due) ? nil : .start)
    }
}
