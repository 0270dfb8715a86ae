internal import Platform

/// A position in the sequence of events. It is valid on every replica.
package struct EventPosition: Comparable, Sendable {
    /// In seconds since 1970.
    package let time: UInt64
    package let key: String

    /// Without a key, it is before all events of that second.
    package init(time: UInt64, key: String = "") {
        self.time = time
        self.key = key
    }

    package static func < (one: Self, other: Self) -> Bool {
        guard one.time == other.time else { return one.time < other.time }
        return one.key.utf8.lexicographicallyPrecedes(other.key.utf8)
    }
}

/// The events that the site has not accepted.
package struct Backlog: Equatable, Sendable {
    package var count: Int
    /// When the oldest was made, in seconds since 1970.
    package var oldest: Int64
    /// Whether the oldest gets another attempt.
    package var isRetried: Bool

    package var ageSeconds: Int { Int(max(0, SystemClock.seconds - oldest)) }
}

/// The queries of the site and the operator, in `store.db` or in PostgreSQL. Queries for results and events leave
/// pruned results out. Every method blocks.
package protocol StoreReader {
    typealias MinuteCount = (minute: Int64, count: Int64)

    func hasResult(_ id: String) throws(StoreFailure) -> Bool
    /// The results that follow a position.
    func results(after: EventPosition, limit: Int) throws(StoreFailure) -> [SiteEntry]
    /// The events that follow a position, results included.
    func events(after: EventPosition, undeliveredOnly: Bool, limit: Int)
        throws(StoreFailure) -> [EventPosition]
    /// The number of events in each minute that has any. Both times count from 1970.
    func eventCounts(in seconds: Range<Int64>) throws(StoreFailure) -> [MinuteCount]

    func usage() throws(StoreFailure) -> StoreUsage
    /// The rows that follow a key, up to the first with which they reach `bytesMax`.
    func rows(after: StoreRow.Key?, bytesMax: Int) throws(StoreFailure) -> [StoreRow]
    /// The events that have a user among their `users`, and follow a position.
    func events(of user: UInt64, after: EventPosition, resultsOnly: Bool, limit: Int)
        throws(StoreFailure) -> [StoredEntry]
    /// The revocations that follow this one, in the order in which they were stored.
    func revocations(after: Revocation, limit: Int) throws(StoreFailure) -> [Revocation]
    /// Nil if the site has accepted all events.
    func backlog() throws(StoreFailure) -> Backlog?
}

extension StoredEntry {
    /// The backlog whose oldest event this is.
    ///
    /// - Parameter now: `StoreHeader.time`.
    package func backlog(of count: Int, at now: StoreTime) -> Backlog {
        // An event from a clock that was ahead still ages by the store's clock.
        let time = SystemClock.seconds - (now - storedAt).components.seconds
        return .init(count: count, oldest: min(Int64(entry.time), time), isRetried: due != nil)
    }
}
