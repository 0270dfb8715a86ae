internal import Core
internal import StoreMessages

/// The only row of `hokmd.store`.
struct StoreRecord {
    static let columns = "version, lineage, view, token, summary"

    var owner = DatabaseOwner()
    var token: Int64 = 0
    var summary = PostgresSummary()

    init() {}

    init(_ rows: [PostgresRow]) throws(StoreFailure) {
        guard let row = rows.first else { throw .damaged("store") }
        try PostgresSchema.requireKnown(row.integer(0))
        owner = DatabaseOwner(lineage: row.bits(1), view: row.bits(2))
        token = row.integer(3)
        if !row.bytes(4).isEmpty { summary = try PostgresSummary(row.bytes(4), in: "store") }
    }

    var state: DatabaseState { DatabaseState(owner: owner, position: summary.position) }
}

/// The values that every commit changes.
struct PostgresSummary {
    var position: StorePosition?
    var header = StoreHeader()
    /// As if `results-size` were 0.
    var usage = StoreUsage()
    /// Whether a `store.db` had the same rows, and no node has committed since.
    var isCopy = false
}

extension PostgresSummary: WireValue {
    func write(to writer: inout WireWriter) { writer.put(position, header, usage, isCopy) }

    @_lifetime(reader: copy reader)
    init(from reader: inout WireReader) throws(WireError) {
        position = try reader.next()
        header = try reader.next()
        usage = try reader.next()
        isCopy = try reader.next()
    }
}

extension WireValue {
    /// Decodes `checkedBytes`.
    init(_ bytes: [UInt8], in table: String, key: String? = nil) throws(StoreFailure) {
        guard let value = bytes.withUnsafeBytes({ try? Self(checked: $0) }) else {
            throw .damaged(table, key)
        }
        self = value
    }
}
