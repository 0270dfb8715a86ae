internal import Gossip

/// All that can be read from a `RecordFile`. Reading changes no file.
struct RecordScan {
    private(set) var contents = SealedStore.Contents()
    /// Nil if the summary is damaged.
    private(set) var origin: RecordFile.Origin?
    /// Nil if no row could be opened.
    private(set) var seal: RecordSeal?
    private(set) var fingerprints: [Int64: UInt64] = [:]
    private(set) var checksum: UInt64 = 0
    private(set) var commits: UInt64 = 0
    /// The rows of rooms, also those that can't be opened.
    private(set) var roomRows = 0
    private var rows = 0
    private var rowsWithOtherKey = 0

    /// Damage is no error: it shows in `contents.loss`.
    ///
    /// - Parameter known: the seal of the rows, if the caller has it already.
    init(_ database: Database, keyring: Keyring, seal known: RecordSeal? = nil) throws(StoreProblem)
    {
        seal = known
        var isIntact = false
        do throws(StoreProblem) {
            try database.requireFormat(RecordFile.applicationID, version: RecordFile.version)
            _ = try database.prepare("SELECT key, value FROM records")
            isIntact = try database.isIntact()
        } catch { guard error == .damaged else { throw error } }
        try Salvage.read("records", of: database) { row throws(StoreProblem) in
            try add(row.integer(0), row.bytes(1), keyring)
        }
        isIntact = isIntact && origin != nil && rows == fingerprints.count + 1
        if !isIntact || fingerprints.values.reduce(0, ^) != checksum { contents.loss = .damaged }
        if seal == nil, rowsWithOtherKey > 0 { contents.loss = .otherKey }
    }

    private mutating func add(_ row: Int64, _ sealed: UnsafeRawBufferPointer, _ keyring: Keyring)
        throws(StoreProblem)
    {
        rows += 1
        if row >= 0 { roomRows += 1 }
        let value: [UInt8]
        do throws(StoreProblem) {
            let seal = if let seal { seal } else { try RecordSeal(of: sealed, in: keyring) }
            (value, self.seal) = (try seal.open(sealed, row: row), seal)
        } catch {
            guard error == .damaged || error == .otherKey else { throw error }
            if error == .otherKey { rowsWithOtherKey += 1 }
            return
        }
        func number(_ index: Int) -> UInt64 {
            value.dropFirst(8 * index).prefix(8).reversed().reduce(0) { $0 << 8 | UInt64($1) }
        }
        switch row {
        case RecordFile.summaryRow:
            origin = .init(marker: .init(number: number(0), identity: number(1)), series: number(2))
            checksum = number(3)
            return
        case RecordFile.commitsRow: commits = number(0)
        case RecordFile.headerRow: contents.header = value
        default: if let key = UInt32(exactly: row) { contents.records[key] = value }
        }
        fingerprints[row] = RecordSeal.fingerprint(of: sealed)
    }
}
