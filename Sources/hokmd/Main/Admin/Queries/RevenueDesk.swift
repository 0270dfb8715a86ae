import Link
import Platform
import Scaler
import StoreRuntime
import Synchronization

/// Adds the revenue from the store's results to a scaler's answer about costs.
final class RevenueDesk: Sendable {
    private let queries: NodeQueries
    private let cached = Mutex<RevenueMeter?>(nil)

    /// The second includes the first, and stays below the time that a scaler has for its answer.
    private static let countingTimeMax = Duration.seconds(1)
    private static let revenueTimeMax = Duration.seconds(2)

    init(_ queries: NodeQueries) { self.queries = queries }

    /// A scaler's answer about costs, with the revenue from results if its policy names their field.
    func adding(to answer: NodeAnswer) async -> NodeAnswer {
        guard case .json(let json) = answer, var costs = try? CostsReport(json: json),
            let field = costs.revenueField
        else { return answer }
        let query = NodeQuery(.revenue, ["field": field])
        let end = ContinuousClock.now + Self.revenueTimeMax
        var totals: ResultTotals?
        for replica in queries.gossip.snapshot.presentReplicas where totals == nil && .now < end {
            totals = try? await ResultTotals(
                json: queries.ask(replica, query, within: end - .now).json)
        }
        costs.replaceEstimate(by: totals)
        return .json(costs.encodedJSON)
    }

    /// Answers for the store of this node.
    func answer(field: String, with store: StoreService?) async -> NodeAnswer {
        let unknown = NodeAnswer.refused(
            .unavailable, "\(queries.name) has not counted all results")
        guard let store, store.meter.totals.isListed else { return unknown }
        var meter =
            cached.withLock { $0?.field == field ? $0 : nil } ?? RevenueMeter(field: field)
        let totals: ResultTotals?
        do {
            totals = try await store.committed {
                try await meter.totals(
                    in: store, now: SystemClock.seconds, until: .now + Self.countingTimeMax)
            }
        } catch { return unknown }
        cached.withLock { [meter] in $0 = meter }
        return totals.map { .json($0.encodedJSON) } ?? unknown
    }
}
