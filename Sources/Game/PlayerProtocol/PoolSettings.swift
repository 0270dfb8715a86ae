package import Core
package import Game

/// How the matches of a pool are formed and played. A user's token states them, and only users with
/// equal settings meet.
package struct PoolSettings: Hashable, Sendable {
    /// Only the target, the time for a turn and the house rules count.
    package var options = TableOptions()
    /// Whether a user who leaves or stays away loses.
    package var forfeits = false
    package var allowsWatchers = true
    package var allowsBots = true
    /// The largest difference between two ratings at a table; nil for any.
    package var ratingDifferenceMax: UInt32?
    /// `encode(into:)` leaves these out, since the form that release 0.5.0 stored lacks them.
    package var terms = SiteTerms()

    package init() {}

    package func encode(into writer: inout WireWriter) {
        options.encodeWhole(into: &writer)
        writer.flags([forfeits, allowsWatchers, allowsBots, ratingDifferenceMax != nil])
        if let ratingDifferenceMax { writer.fixed(ratingDifferenceMax) }
    }

    package init(from reader: inout WireReader) throws(WireError) {
        options = try TableOptions(whole: &reader)
        let flags = try reader.flags(count: 4)
        forfeits = flags[0]
        allowsWatchers = flags[1]
        allowsBots = flags[2]
        if flags[3] { ratingDifferenceMax = try reader.fixed(UInt32.self) }
    }
}
