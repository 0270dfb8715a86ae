internal import Core
internal import StoreMessages

/// Finds the entries that name a user.
///
/// The index is sorted by ranges of row IDs first, and by users only within each. An entry always gets a new
/// highest ID, so a commit or a resync changes only the last few pages. A search costs one seek for each range.
///
/// The index has no times, so a search reads and sorts all events of its user. The later pages reuse that list.
struct UserIndex {
    /// The sorted events of the users whose pages are being read. It may have events that no longer name them.
    struct Recent {
        fileprivate var lists: [UInt64: [EventPosition]] = [:]

        /// A list takes 24 bytes and a key for each event.
        fileprivate static let usersMax = 8
    }

    let tables: StoreTables

    /// A range has about 40 pages, and 300,000 results have 220 ranges.
    private static let bucketBits = 12

    /// Adds the stored row of this entry, or removes it. Call it while the row exists.
    func update(_ entry: SiteEntry, isAdded: Bool) throws(StoreProblem) {
        let text =
            isAdded
            ? "REPLACE INTO users SELECT id >> \(Self.bucketBits), ?1, id FROM entries WHERE key = ?2"
            : """
            DELETE FROM users WHERE (bucket, user, entry) =
                (SELECT id >> \(Self.bucketBits), ?1, id FROM entries WHERE key = ?2)
            """
        for user in entry.users.sorted() {
            if isAdded { tables.userEvents.lists[user] = nil }
            try tables.run(text, [.integer(Int64(bitPattern: user)), .text(entry.key)])
        }
    }

    /// The events that name the user and follow a position, in their order.
    func events(of user: UInt64, after start: EventPosition, resultsOnly: Bool, limit: Int)
        throws(StoreProblem) -> [StoredEntry]
    {
        let all =
            if let known = tables.userEvents.lists[user] { known } else { try positions(of: user) }
        var found: [StoredEntry] = []
        for position in all.suffix(fromFirst: { start < $0 }) {
            guard found.count < limit else { break }
            guard let stored = try tables.entry(position.key), stored.entry.users.contains(user),
                !resultsOnly || stored.entry.isResult && !stored.entry.isPruned
            else { continue }
            found.append(stored)
        }
        if tables.userEvents.lists.count >= Recent.usersMax { tables.userEvents = Recent() }
        tables.userEvents.lists[user] = found.count == limit ? all : nil
        return found
    }

    private func positions(of user: UInt64) throws(StoreProblem) -> [EventPosition] {
        try tables.read(
            """
            WITH RECURSIVE buckets(number) AS (
                SELECT min(bucket) FROM users UNION ALL
                SELECT number + 1 FROM buckets WHERE number < (SELECT max(bucket) FROM users))
            SELECT time, key FROM buckets CROSS JOIN users ON bucket = number AND user = ?
                CROSS JOIN entries ON entries.id = entry
            ORDER BY time, key
            """, [.integer(Int64(bitPattern: user))]
        ) { EventPosition(time: UInt64(clamping: $0.integer(0)), key: $0.text(1)) }
    }

    /// Brings a file of format 1 to format 2, in the caller's transaction.
    func migrate() throws(StoreProblem) {
        try tables.database.execute(StoreSchema.additionsOfFormat2)
        var last = ""
        while case let page = try tables.entries(
            "WHERE key > ? ORDER BY key LIMIT 256", [.text(last)]),
            let key = page.last?.entry.key
        {
            for stored in page { try update(stored.entry, isAdded: true) }
            last = key
        }
    }
}
