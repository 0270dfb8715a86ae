package import ClusterStore
package import Delivery
package import Store

/// The queries of the site and the operator that a ledger of release 0.3.0 answers too. They leave pruned results
/// out. Every method blocks.
package protocol ResultReader {
    typealias MinuteCount = (minute: Int64, count: Int64)

    func hasResult(_ id: String) throws(StoreFailure) -> Bool
    /// The results that follow a position.
    func results(after: StoredLedger.Position, limit: Int) throws(StoreFailure) -> [SiteEntry]
    /// The events that follow a position, results included.
    func events(after: StoredLedger.Position, undeliveredOnly: Bool, limit: Int)
        throws(StoreFailure) -> [StoredLedger.Position]
    /// The number of events in each minute that has any. Both times count from 1970.
    func eventCounts(in seconds: Range<Int64>) throws(StoreFailure) -> [MinuteCount]
}

/// All queries of the site and the operator, in `store.db` or in PostgreSQL.
package protocol StoreReader: ResultReader {
    func usage() throws(StoreFailure) -> StoreUsage
    /// The rows that follow a key, up to the first with which they reach `bytesMax`.
    func rows(after: StoreRow.Key?, bytesMax: Int) throws(StoreFailure) -> [StoreRow]
    /// The events that name a user and follow a position.
    func events(of user: String, after: StoredLedger.Position, resultsOnly: Bool, limit: Int)
        throws(StoreFailure) -> [StoredEntry]
    /// The revocations that follow this one, in the order in which they were stored.
    func revocations(after: Revocation, limit: Int) throws(StoreFailure) -> [Revocation]
    /// Nil if the site has accepted all events.
    func backlog() throws(StoreFailure) -> LedgerTotals.Backlog?
}

/// An SQLite file with the table `entries`.
package protocol ResultFile: ResultReader {
    func read<Value>(
        _ text: String, _ values: [Database.Value],
        _ decode: (Database.Row) throws(StoreProblem) -> Value
    ) throws(StoreFailure) -> [Value]
}

extension ResultFile {
    package func eventCounts(in seconds: Range<Int64>) throws(StoreFailure) -> [MinuteCount] {
        try read(
            """
            SELECT time / 60, count(*) FROM entries \
            WHERE event IS NOT NULL AND time >= ? AND time < ? GROUP BY 1
            """, [.integer(seconds.lowerBound), .integer(seconds.upperBound)]
        ) { ($0.integer(0), $0.integer(1)) }
    }
}
