internal import Core
internal import Game
internal import Store

/// An entry as a row of `results.db`. `LedgerSchema` explains the columns.
struct LedgerRow {
    /// What a webhook still has to deliver.
    enum Debt: Int64 {
        case event = 1
        /// The result of an order or a pool.
        case stake = 2
    }

    let change: UInt64
    let entry: SiteEntry
    var due: Milliseconds?
    var stored: Int64?
    var owed: Debt?

    /// In the order of the table.
    static let columns = """
        change, key, event, webhook_id, room, digest, fingerprint, time, timestamp, delivered, \
        checksum, due, ref, data, fields_checksum, stored, owed
        """
    static let put = "REPLACE INTO entries (\(columns)) VALUES (?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?)"

    /// The value of `owed` in a cluster with a webhook.
    var debt: Debt? {
        guard !entry.isOrder, !entry.isDelivered else { return nil }
        return entry.hasStake ? .stake : due == nil ? nil : .event
    }

    var values: [Database.Value] {
        [
            .bits(change), .text(entry.key), entry.event.map { .text($0.rawValue) } ?? .null,
            .text(entry.webhookID), entry.room.map { .text($0.description) } ?? .null,
            .bits(entry.digest), .bits(entry.fingerprint), .bits(entry.time),
            .bits(entry.timestamp), .integer(entry.isDelivered ? 1 : 0), .bits(checksum),
            .optional(due), .blob(entry.ref), .blob(entry.data), .bits(fieldsChecksum),
            .optional(stored), .optional(owed?.rawValue),
        ]
    }

    private var checksum: UInt64 { ShortHash.number(of: entry.ref + entry.data) }

    private var fieldsChecksum: UInt64 {
        var (writer, fields) = (WireWriter(), entry)
        (fields.ref, fields.data) = ([], [])
        writer.fixed(change)
        fields.write(to: &writer)
        return ShortHash.number(of: writer.bytes)
    }
}

extension LedgerRow {
    /// Nil if the row is damaged.
    init?(_ row: Database.Row) {
        var entry = SiteEntry(
            key: row.text(1), event: WebhookEvent(rawValue: row.text(2)), webhookID: row.text(3),
            room: RoomCode(row.text(4)), digest: row.bits(5), fingerprint: row.bits(6),
            time: row.bits(7), ref: row.blob(12), data: row.blob(13))
        (entry.timestamp, entry.isDelivered) = (row.bits(8), row.integer(9) != 0)
        self.init(
            change: row.bits(0), entry: entry, due: row.optional(11), stored: row.optional(15),
            owed: Debt(rawValue: row.integer(16)))
        guard checksum == row.bits(10), entry.isOrder == row.isNull(2), change < 1 << 60,
            max(entry.time, entry.timestamp) < 1 << 37,
            row.isNull(14) || fieldsChecksum == row.bits(14)
        else { return nil }
    }
}

extension Database.Value {
    static func bits(_ number: UInt64) -> Self { .integer(Int64(bitPattern: number)) }
    static func count(_ number: Int) -> Self { .integer(Int64(number)) }
    static func optional(_ number: Int64?) -> Self { number.map { .integer($0) } ?? .null }
}

extension Database.Row {
    func bits(_ column: CInt) -> UInt64 { UInt64(bitPattern: integer(column)) }
    func optional(_ column: CInt) -> Int64? { isNull(column) ? nil : integer(column) }
}
