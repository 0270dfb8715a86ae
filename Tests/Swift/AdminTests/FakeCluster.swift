import Link
import RoomMessages
import Synchronization

@testable import Admin

/// A cluster that counts its queries and stores the actions for its timeline.
final class FakeCluster: ClusterSource {
    let queries = Mutex<[NodeQuery]>([])
    let actions = Mutex<[[String: String]]>([])
    let matches = Mutex<[(id: String, action: MatchRequest.Action)]>([])
    let matchAnswer = Mutex(MatchAnswer.notFound)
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

    func answer(_ action: MatchRequest.Action, aboutMatch id: String) async -> MatchAnswer {
        matches.withLock { $0.append((id, action)) }
        return matchAnswer.withLock { $0 }
    }

    func recordAction(_ fields: [String: String]) async { actions.withLock { $0.append(fields) } }
}
