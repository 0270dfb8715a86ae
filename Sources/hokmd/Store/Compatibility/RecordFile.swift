internal import Gossip

/// The format of `rooms.db`: one table of sealed values, all under the same key.
///
/// Row -1 is the header. Row -2 is the summary: four numbers of 8 bytes, little-endian. They are
/// the three of `Origin`, and the XOR of the fingerprints of all other rows. SQLite has no
/// checksums, so only the summary reveals a row that is missing or comes from an older file.
///
/// Row -3 counts the writes of the header, for `CommitMark`. Release 0.3.0 reads it as a header
/// that row -1 replaces.
final class RecordFile {
    /// What ties a file to its folder and to the runs of its node.
    struct Origin: Equatable {
        var marker: StoreFolder.Marker
        /// See `InstanceFile`.
        var series: UInt64
    }

    /// "Hokm" in ASCII.
    static let applicationID: Int64 = 0x486F_6B6D
    static let version: Int64 = 1
    static let headerRow: Int64 = -1
    static let summaryRow: Int64 = -2
    static let commitsRow: Int64 = -3

    let database: Database
    private(set) var origin = Origin(marker: .init(number: 0, identity: 0), series: 0)
    private(set) var commits: UInt64 = 0
    private var seal: RecordSeal
    private var fingerprints: [Int64: UInt64] = [:]
    private var checksum: UInt64 = 0
    private let begin, put, delete, commit: Database.Statement

    private init(_ database: Database, seal: RecordSeal) throws(StoreProblem) {
        self.database = database
        self.seal = seal
        begin = try database.prepare("BEGIN")
        put = try database.prepare("INSERT OR REPLACE INTO records VALUES (?, ?)")
        delete = try database.prepare("DELETE FROM records WHERE key = ?")
        commit = try database.prepare("COMMIT")
    }

    /// Writes an empty database for the first time.
    static func format(
        _ database: Database, with change: SealedStore.Change, key: Key, origin: Origin
    )
        throws(StoreProblem)
    {
        try database.execute(
            """
            PRAGMA auto_vacuum = FULL;
            PRAGMA application_id = \(applicationID); PRAGMA user_version = \(version);
            CREATE TABLE records (key INTEGER PRIMARY KEY, value BLOB NOT NULL)
            """)
        try RecordFile(database, seal: RecordSeal(key)).write(change, origin: origin)
    }

    /// Continues a file that is intact.
    convenience init(_ database: Database, after scan: RecordScan) throws(StoreProblem) {
        guard scan.contents.loss == nil, let seal = scan.seal, let origin = scan.origin else {
            throw .damaged
        }
        try database.beginWriting()
        try self.init(database, seal: seal)
        (self.origin, commits) = (origin, scan.commits)
        (fingerprints, checksum) = (scan.fingerprints, scan.checksum)
    }

    /// Commits one transaction. If that fails, this object stays as it was.
    func write(_ change: SealedStore.Change, origin: Origin) throws(StoreProblem) {
        var checksum = change.replacesAll ? 0 : checksum
        let commits = change.header != nil ? commits + 1 : change.replacesAll ? 0 : commits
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
            if let header = change.header {
                try set(Self.headerRow, header)
                try set(Self.commitsRow, Self.bytes(of: [commits]))
            }
            for (key, value) in change.records { try set(Int64(key), value) }
            let numbers = [origin.marker.number, origin.marker.identity, origin.series, checksum]
            let summary = Self.bytes(of: numbers)
            try database.run(put, Self.summaryRow, seal.seal(summary, row: Self.summaryRow))
            try database.run(commit)
        } catch {
            try? database.execute("ROLLBACK")
            throw error
        }
        if change.replacesAll { fingerprints = [:] }
        for (row, new) in changed { fingerprints[row] = new == 0 ? nil : new }
        (self.origin, self.checksum, self.commits) = (origin, checksum, commits)
    }

    private static func bytes(of numbers: [UInt64]) -> [UInt8] {
        numbers.map(\.littleEndian).withUnsafeBytes { [UInt8]($0) }
    }

    /// Seals all rows again, unless this key has sealed them.
    func use(_ key: Key) throws(StoreProblem) {
        guard key.id != seal.keyID else { return }
        let former = seal
        let contents = try RecordScan(database, keyring: Keyring(primary: key), seal: seal).contents
        guard contents.loss == nil else { throw .damaged }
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
