import Admin
import Link

/// Connects the admin port of this node with the scalers and the other nodes.
struct NodeClusterSource: ClusterSource {
    let queries: NodeQueries
    let courier: EventCourier

    func answer(
        _ query: NodeQuery, about name: String?
    ) async throws(AdminRefusal) -> NodeQueries.Answer {
        try await queries.answer(query, about: name)
    }

    func recordAction(_ fields: [String: String]) async {
        var fields = fields
        // Every operator can read the timeline. Addresses stay in the audit log.
        fields["from"] = nil
        if fields["action"] == AdminAction.drain(node: nil).name, fields["subject"] == nil {
            fields["subject"] = queries.node.name
        }
        await courier.recordAction(fields)
    }
}
