internal import Core
internal import StoreMessages

/// The changes of one commit, as the arguments of `hokmd.write` after the summary. Each key may occur once.
struct RowChanges {
    private var oldCodes: [Int64] = []
    private var rooms: [(code: Int64, sealed: [UInt8])] = []
    private var revocations: [Revocation] = []
    private var oldKeys: [String] = []
    private var entries: [StoredEntry] = []
    private var derived = DerivedRows()

    mutating func put(room code: UInt32, sealed: [UInt8]?) {
        if let sealed { rooms.append((Int64(code), sealed)) } else { oldCodes.append(Int64(code)) }
    }

    mutating func put(_ revocation: Revocation) { revocations.append(revocation) }

    mutating func replace(_ former: StoredEntry?, by new: StoredEntry?) {
        if let former { oldKeys.append(former.entry.key) }
        if let new { entries.append(new) }
        derived.replace(former?.entry, by: new?.entry)
    }

    var arguments: [PostgresValue] {
        func numbers(_ column: (StoredEntry) -> Int64?) -> PostgresValue {
            .array(entries.map(column))
        }
        func bytes(_ column: (StoredEntry) -> [UInt8]?) -> PostgresValue {
            .array(entries.map(column))
        }
        func texts(_ column: (SiteEntry) -> String?) -> PostgresValue {
            .array(entries.map { column($0.entry) })
        }
        let users: [Int64] = revocations.map { Int64(clamping: $0.user) }
        let own: [PostgresValue] = [
            .array(oldCodes), .array(rooms.map(\.code)), .array(rooms.map(\.sealed)),
            .array(users), .array(revocations.map(\.storedAt.milliseconds)),
            .array(revocations.map(\.checkedBytes)), .array(oldKeys),
            texts { $0.key }, texts { $0.isPruned ? nil : $0.event?.rawValue },
            numbers { Int64(clamping: $0.entry.time) }, numbers { $0.entry.isDelivered ? 1 : 0 },
            numbers { Int64($0.stage.rawValue) }, numbers { $0.storedAt.milliseconds },
            numbers { $0.stage == .scheduled ? $0.due?.milliseconds : nil },
            bytes { $0.entry.ref }, bytes { $0.entry.data }, bytes { $0.rest },
        ]
        return own + derived.arguments
    }
}

extension StoredEntry {
    static let columns = "key, ref, data, rest"

    /// The entry without the values of its other columns. The digest of `ref` and `data` stands in for them,
    /// so that the site never gets a result that was edited in the database.
    fileprivate var rest: [UInt8] {
        var rest = self
        rest.entry.key = ""
        rest.entry.ref = []
        rest.entry.data = digest
        return rest.checkedBytes
    }

    private var digest: [UInt8] { ShortHash.bytes(of: entry.ref + entry.data) }

    /// Decodes `columns`.
    init(_ row: PostgresRow) throws(StoreFailure) {
        try self.init(row.bytes(3), in: "entries", key: row.text(0))
        let expected = entry.data
        entry.key = row.text(0)
        entry.ref = row.bytes(1)
        entry.data = row.bytes(2)
        guard digest == expected else { throw .damaged("entries", entry.key) }
    }
}
