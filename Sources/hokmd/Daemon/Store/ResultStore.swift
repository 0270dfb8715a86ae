import Delivery
import StoreFile

/// A node's results and events, as the admin port uses them.
protocol ResultStore: Sendable {
    var site: SiteWebhook? { get }
    var resultTotals: LedgerTotals { get }

    /// Runs `body` on the disk's thread. Outside `committed`, it may see an uncommitted batch.
    func read<Value: Sendable>(
        _ body: @escaping @Sendable (any ResultReader) throws(StoreFailure) -> Value
    ) async throws -> Value
    /// Returns only if all that `reads` has seen is committed, and it has missed no earlier commit.
    func committed<Value>(_ reads: () async throws -> Value) async throws -> Value

    func post(_ event: SiteEntry) async throws
    /// - Parameter isFirst: whether the events go before the backlog.
    func resend(_ keys: [String], isFirst: Bool) async throws
    /// - Returns: how many of the events were undelivered.
    func giveUp(_ keys: [String]) async throws -> Int
    /// Ends a pause that the site has asked for.
    func resumeDeliveries()
}

/// Where a node posts events, and which ones.
struct SiteWebhook: Sendable {
    let sender: WebhookSender
    /// The address, as far as it is not secret.
    let address: String
    let events: Set<WebhookEvent>
}
