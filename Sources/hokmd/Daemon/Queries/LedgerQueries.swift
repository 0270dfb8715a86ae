import Admin
import Link

/// Finds the ledger that can answer a query, and answers for the ledger of this node.
struct LedgerQueries: Sendable {
    let queries: NodeQueries

    func ask(_ query: NodeQuery) async throws(AdminRefusal) -> NodeQueries.Answer {
        throw AdminRefusal(.unavailable, "no node stores results")
    }

    func answerHere(_ query: NodeQuery) async -> NodeAnswer { noLedger }

    /// Stores the event of a `NodeRequest.post`.
    func storeHere(_ event: [UInt8]) async -> NodeAnswer { noLedger }

    private var noLedger: NodeAnswer {
        .refused(.unavailable, "\(queries.node.name) stores no results")
    }
}
