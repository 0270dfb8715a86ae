import Link
import Synchronization

@testable import Admin

/// A cluster that counts its queries and stores the actions for its timeline.
final class FakeCluster: ClusterSource {
    let queries = Mutex<[NodeQuery]>([])
    let actions = Mutex<[[String: String]]>([])
    private let refusal: AdminRefusal?

    /// - Parameter refusal: the answer to every query; with nil, each gets its number.
    init(refusal: AdminRefusal? = AdminRefusal(.noScaler, "no scaler")) {
        self.refusal = refusal
    }

    func answer(
        _ query: NodeQuery, about name: String?
    ) async throws(AdminRefusal) -> (json: [UInt8], node: String) {
        if let refusal { throw refusal }
        let number = queries.withLock { queries in
            queries.append(query)
            return queries.count
        }
        return (Array(#"{"number":\#(number)}"#.utf8), name ?? "sc1")
    }

    func recordAction(_ fields: [String: String]) async { actions.withLock { $0.append(fields) } }
}
