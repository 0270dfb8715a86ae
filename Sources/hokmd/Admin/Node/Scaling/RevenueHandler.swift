import Calls
import Platform
import Scaler
import StoreRuntime
import Synchronization

/// Adds the revenue from the store's results to a scaler's answer about costs.
final class RevenueHandler: Sendable {
    private let queries: NodeQueries
    private let cached = Mutex<RevenueMeter?>(nil)

    /// The second includes the first, and stays below the time that a scaler has for its answer.
    private static let countingTimeMax = Duration.seconds(1)
    private static let revenueTimeMax = Duration.seconds(2)

    init(_ queries: NodeQueries) { self.queries = queries }

    /// A scaler's answer about costs, with the revenue from results if its policy names their field.
    func adding(to costs: CostsReport) async -> CostsReport {
        guard let field = costs.revenueField else { return costs }
        let end = ContinuousClock.now + Self.revenueTimeMax
        var totals: ResultTotals?
        for replica in queries.gossip.snapshot.presentReplicas where totals == nil && .now < end {
            totals = try? await queries.ask(replica, GetRevenue(field: field), within: end - .now)
        }
        var costs = costs
        costs.replaceEstimate(by: totals)
        return costs
    }

    /// The sums of this node's store; nil unless it has counted all results.
    func totals(of field: String, in store: StoreService?) async -> ResultTotals? {
        guard let store, store.meter.totals.isListed else { return nil }
        var meter =
            cached.withLock { $0?.field == field ? $0 : nil } ?? RevenueMeter(field: field)
        let totals: ResultTotals?
        do {
            totals = try await store.committed {
                try await meter.totals(
                    in: store, now: SystemClock.seconds, until: .now + Self.countingTimeMax)
            }
        } catch { return nil }
        cached.withLock { [meter] in $0 = meter }
        return totals
    }
}
