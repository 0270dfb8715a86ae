public import Core
public import Game

/// The entries of one ledger. Reads see all earlier changes, and `commit` makes them durable. A
/// failure undoes the changes since the last commit.
///
/// Times are monotonic milliseconds.
public protocol LedgerStorage: AnyObject, DeliverySource {
    /// A random number that changes when entries are lost.
    var identity: UInt64 { get }
    /// The number of the latest change; 0 before the first. The numbers rise, also after a backup
    /// was restored.
    var head: UInt64 { get }

    /// Adds or replaces an entry, as a new change.
    ///
    /// - Parameter due: when to send it to the site; nil for never.
    func put(_ entry: SiteEntry, due: Milliseconds?) throws(StoreFailure)
    /// The entries that have changed after this number, in the order of their latest changes.
    func changes(after: UInt64, limit: Int) throws(StoreFailure) -> [(UInt64, SiteEntry)]
    /// The orders without a result that follow this key, in the order of their keys.
    func orders(after key: String, limit: Int) throws(StoreFailure) -> [SiteEntry]

    /// This is no change: each ledger has its own schedule.
    ///
    /// - Parameter waited: the sum of the delays between its attempts, up to `due`.
    func reschedule(_ key: String, due: Milliseconds?, waited: Milliseconds) throws(StoreFailure)
    /// What `reschedule` has stored; 0 after `put`.
    func waited(_ key: String) throws(StoreFailure) -> Milliseconds

    /// The latest change of another ledger that this one has; 0 if none is known for that identity.
    func cursor(of node: NodeID, identity: UInt64) throws(StoreFailure) -> UInt64
    func setCursor(_ change: UInt64, of node: NodeID, identity: UInt64) throws(StoreFailure)

    func commit() throws(StoreFailure)

    /// Starts again without entries and with a new identity, because the store has imported them.
    func putAside() throws(StoreFailure)
}
