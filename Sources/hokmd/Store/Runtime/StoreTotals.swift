package import StoreMessages

/// The metrics and the problems of a node's store.
package struct StoreTotals: Equatable, Sendable {
    var folder: String
    package var bytesMax: Int
    package var bytes = 0
    /// The space for another copy of the file; nil with a database.
    var spareBytes: Int?
    /// The time since the latest complete backup of this node began.
    package var backupAgeSeconds: Int?
    package var rooms = 0
    /// Whether the view lists the node as a replica, and whether as the primary.
    package var isListed = false
    package var isSender = false
    /// Nil without a webhook, too.
    package var backlog: Backlog?
    var acceptedRequests = 0
    var failedRequests = 0
    package var lastDeliveryFailure: String?
    /// For how long no request is sent, because the site has asked for a pause.
    package var pausedSeconds: Int?
    var pruned = 0
    /// Whether the file exceeds `bytesMax` although nothing more may be deleted.
    var isTooLarge = false
    /// Whether undelivered results fill the space, so that servers must refuse orders.
    package var isFull = false
    /// Why the file can't be read or written.
    package var failure: StoreFailure?
    /// Why data was lost, and when.
    var discarded: String?
    var discardedAt: ContinuousClock.Instant?
    /// When the running job began.
    var busySince: ContinuousClock.Instant?
    /// The time of a recent write for which a primary would not wait.
    var slowWrite: Duration?
}
