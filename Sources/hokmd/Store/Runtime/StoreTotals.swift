import Delivery
import StoreFile

/// The metrics and the problems of a node's store.
struct StoreTotals: Equatable, Sendable {
    var folder: String
    var bytesMax: Int
    var bytes = 0
    var rooms = 0
    /// Whether the view lists the node as a replica, and whether as the primary.
    var isListed = false
    var isSender = false
    /// Nil without a webhook, too.
    var backlog: Backlog?
    var acceptedRequests = 0
    var failedRequests = 0
    var lastDeliveryFailure: String?
    /// For how long no request is sent, because the site has asked for a pause.
    var pausedSeconds: Int?
    var pruned = 0
    /// Whether the file exceeds `bytesMax` although nothing more may be deleted.
    var isTooLarge = false
    /// Whether undelivered results fill the space, so that servers must refuse orders.
    var isFull = false
    /// Why the file can't be read or written.
    var failure: StoreFailure?
    /// Why data was lost, and when.
    var discarded: String?
    var discardedAt: ContinuousClock.Instant?
    /// When the running job began.
    var busySince: ContinuousClock.Instant?
    /// The time of a recent write for which a primary would not wait.
    var slowWrite: Duration?
    var secretProblem: String?
}
