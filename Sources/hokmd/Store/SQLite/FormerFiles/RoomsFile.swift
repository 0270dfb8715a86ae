internal import ClusterModel
package import Keys
internal import Platform
package import StoreMessages

/// Reads a keeper's `rooms.db`, and changes nothing in it. Every call blocks.
///
/// Format 1 is one table of sealed values. The rooms have the numbers of their codes as IDs, and row -1 is the
/// `KeeperHeader`. Row -3 counts the commits. Row -2 has four numbers of 8 bytes: the number and the identity
/// of the folder's marker, the series of the node's runs (`InstanceFile`), and the XOR of the fingerprints of
/// all other rows. SQLite has no checksums, so only that reveals a missing row.
package struct RoomsFile {
    package private(set) var rooms = FormerRooms()
    /// Why some or all of the rooms are missing.
    package private(set) var loss: StoreProblem?

    private var summary: [UInt64]?
    private var commits: UInt64 = 0
    private var checksum: UInt64 = 0
    private var cipher: RecordCipher?
    private var hasRoomOfOtherKey = false

    /// "Hokm" in ASCII.
    private static let applicationID: Int64 = 0x486F_6B6D

    /// It throws only for faults that can pass, or that an operator can correct.
    package init(_ former: FormerFiles, keyring: Keyring) throws(StoreProblem) {
        do { try read(former, keyring: keyring) } catch {
            guard error.isPermanent else { throw error }
            rooms = FormerRooms()
            loss = error
        }
        if loss != nil { rooms.forgetProgress() }
    }

    private mutating func read(_ former: FormerFiles, keyring: Keyring) throws(StoreProblem) {
        let committed = CommitCounter(of: former.rooms).stored
        guard try former.rooms.exists() else {
            loss = committed > 0 ? .commitsMissing : nil
            return
        }
        let database = try Database(path: former.rooms.path)
        do throws(StoreProblem) {
            try database.requireFormat(Self.applicationID, version: 1)
            _ = try database.prepare("SELECT key, value FROM records")
        } catch { guard error == .damaged else { throw error } }
        try Salvage.read("records", of: database) { row throws(StoreProblem) in
            do throws(StoreProblem) { try add(row.integer(0), row.bytes(1), keyring) } catch {
                guard error == .damaged || error == .otherKey else { throw error }
                if error == .otherKey, row.integer(0) >= 0 { hasRoomOfOtherKey = true }
                loss = error
            }
        }
        if cipher == nil, hasRoomOfOtherKey { throw .otherKey }
        guard let summary else {
            loss = loss ?? .damaged
            return
        }
        try requireOriginal(summary, in: former.folder)
        if loss != nil || checksum != summary[3] { loss = .damaged }
        if commits < committed { loss = .commitsMissing }
    }

    private mutating func add(_ row: Int64, _ sealed: UnsafeRawBufferPointer, _ keyring: Keyring)
        throws(StoreProblem)
    {
        let cipher = if let cipher { cipher } else { try RecordCipher(of: sealed, in: keyring) }
        let value = try cipher.open(sealed, row: row)
        self.cipher = cipher
        func number(_ index: Int) -> UInt64 {
            value.dropFirst(8 * index).prefix(8).reversed().reduce(0) { $0 << 8 | UInt64($1) }
        }
        switch row {
        case -3: commits = number(0)
        case -2: summary = (0..<4).map(number)
        case -1: rooms.header = try KeeperHeader(stored: value)
        default: rooms.records.append(try FormerRoom(stored: value))
        }
        if row != -2 { checksum ^= RecordCipher.fingerprint(of: sealed) }
    }

    /// The rooms of a copy may have continued or ended since it was made. The same holds for the rooms of a file
    /// that release 0.2.0 has ignored.
    private func requireOriginal(_ summary: [UInt64], in folder: String) throws(StoreProblem) {
        let marker = "\(folder)/\(FormerFiles.markerPrefix)\(String(summary[0], radix: 16))"
        let identity: FileIdentity?
        let series: UInt64?
        do {
            identity = try FileIdentity(of: marker)
            series = try InstanceFile.series(in: folder)
        } catch { throw StoreProblem(error) }
        guard identity?.numbers.contains(summary[1]) == true || MoveMarker(in: folder).exists else {
            throw .copy
        }
        guard (series ?? 0) == summary[2] else { throw .outdated }
    }
}
