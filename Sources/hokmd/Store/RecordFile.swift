internal import Gossip

/// The format of `rooms.db`: one table of sealed values, all under the same key.
///
/// Row -1 is the header. Row -2 is the summary: four numbers of 8 bytes, little-endian. They are
/// the three of `Origin`, and the XOR of the fingerprints of all other rows. SQLite has no
/// checksums, so only the summary reveals a row that is missing or comes from an older file.
final class RecordFile {
    /// What ties a file to its folder and to the runs of its node.
    struct Origin: Equatable {
        var marker: StoreFolder.Marker
        /// See `InstanceFile`.
        var series: UInt64
    }

    /// "Hokm" in ASCII.
    private static let applicationID: Int64 = 0x486F_6B6D
    private static let version: Int64 = 1
    private static let headerRow: Int64 = -1
    private static let summaryRow: Int64 = -2

    let database: Database
    private(set) var origin = Origin(marker: .init(number: 0, identity: 0), series: 0)
    private var seal: RecordSeal
    private var fingerprints: [Int64: UInt64] = [:]
    private var checksum: UInt64 = 0
    private let begin, put, delete, commit: Database.Statement

    private init(_ database: Database, seal: RecordSeal) throws(StoreProblem) {
        self.database = database
        self.seal = seal
        try database.execute(
            """
            PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL; PRAGMA temp_store = MEMORY;
            PRAGMA secure_delete = OFF; PRAGMA cell_size_check = ON
            """)
        begin = try database.prepare("BEGIN")
        put = try database.prepare("INSERT OR REPLACE INTO records VALUES (?, ?)")
        delete = try database.prepare("DELETE FROM records WHERE key = ?")
        commit = try database.prepare("COMMIT")
    }

    /// Turns an empty file into one without records. It is incomplete if this fails.
    static func format(_ path: String, key: Key, origin: Origin) throws(StoreProblem) {
        let database = try Database(path: path)
        try database.execute(
            """
            PRAGMA journal_mode = OFF; PRAGMA synchronous = OFF; PRAGMA auto_vacuum = FULL;
            PRAGMA application_id = \(applicationID); PRAGMA user_version = \(version);
            CREATE TABLE records (key INTEGER PRIMARY KEY, value BLOB NOT NULL)
            """)
        try RecordFile(database, seal: RecordSeal(key)).write(.init(), origin: origin)
        try database.checkpoint(truncatesLog: false)
        database.checkpointOnClose()
    }

    /// Opens a file. The caller must `read` it before it writes.
    convenience init(path: String, keyring: Keyring) throws(StoreProblem) {
        let database = try Database(path: path)
        guard try database.integer("PRAGMA application_id") == Self.applicationID else {
            throw try database.integer("PRAGMA page_count") == 0 ? .damaged : .foreign
        }
        let version = try database.integer("PRAGMA user_version")
        guard version == Self.version else { throw version > Self.version ? .newer : .damaged }
        var seal: RecordSeal?
        try database.rows("SELECT * FROM records WHERE key = \(Self.summaryRow)") {
            _, sealed throws(StoreProblem) in
            seal = try RecordSeal(of: sealed, in: keyring)
        }
        guard let seal else { throw .damaged }
        try self.init(database, seal: seal)
    }

    /// Returns all records, or throws.
    func read() throws(StoreProblem) -> SealedStore.Contents {
        var contents = SealedStore.Contents()
        var summary: [UInt8] = []
        var fingerprints: [Int64: UInt64] = [:]
        try database.rows("SELECT * FROM records") { row, sealed throws(StoreProblem) in
            let value = try seal.open(sealed, row: row)
            guard row != Self.summaryRow else { return summary = value }
            fingerprints[row] = RecordSeal.fingerprint(of: sealed)
            if let key = UInt32(exactly: row) {
                contents.records[key] = value
            } else {
                contents.header = value
            }
        }
        guard summary.count == 32 else { throw .damaged }
        let numbers = summary.withUnsafeBytes { bytes in
            (0..<4).map {
                bytes.loadUnaligned(fromByteOffset: 8 * $0, as: UInt64.self).littleEndian
            }
        }
        guard fingerprints.values.reduce(0, ^) == numbers[3] else { throw .damaged }
        origin = Origin(marker: .init(number: numbers[0], identity: numbers[1]), series: numbers[2])
        (self.fingerprints, checksum) = (fingerprints, numbers[3])
        return contents
    }

    /// Commits one transaction. If that fails, this object stays as it was.
    func write(_ change: SealedStore.Change, origin: Origin) throws(StoreProblem) {
        var checksum = change.replacesAll ? 0 : checksum
        // The fingerprint of a deleted row is 0.
        var changed: [Int64: UInt64] = [:]
        func set(_ row: Int64, _ value: [UInt8]?) throws(StoreProblem) {
            let sealed = value.map { seal.seal($0, row: row) }
            try database.run(sealed == nil ? delete : put, row, sealed)
            let new = sealed?.withUnsafeBytes(RecordSeal.fingerprint) ?? 0
            let stored = change.replacesAll ? nil : fingerprints[row]
            checksum ^= new ^ (changed.updateValue(new, forKey: row) ?? stored ?? 0)
        }
        do throws(StoreProblem) {
            try database.run(begin)
            if change.replacesAll { try database.execute("DELETE FROM records") }
            if let header = change.header { try set(Self.headerRow, header) }
            for (key, value) in change.records { try set(Int64(key), value) }
            let numbers = [origin.marker.number, origin.marker.identity, origin.series, checksum]
            let summary = numbers.map(\.littleEndian).withUnsafeBytes { [UInt8]($0) }
            try database.run(put, Self.summaryRow, seal.seal(summary, row: Self.summaryRow))
            try database.run(commit)
        } catch {
            try? database.execute("ROLLBACK")
            throw error
        }
        if change.replacesAll { fingerprints = [:] }
        for (row, new) in changed { fingerprints[row] = new == 0 ? nil : new }
        (self.origin, self.checksum) = (origin, checksum)
    }

    /// Seals all rows again, unless this key has sealed them.
    func use(_ key: Key) throws(StoreProblem) {
        guard key.id != seal.keyID else { return }
        let (contents, former) = (try read(), seal)
        let records = contents.records.sorted { $0.key < $1.key }.map {
            ($0.key, Optional($0.value))
        }
        seal = try RecordSeal(key)
        do {
            try write(
                .init(replacesAll: true, header: contents.header, records: records), origin: origin)
        } catch {
            seal = former
            throw error
        }
    }
}
