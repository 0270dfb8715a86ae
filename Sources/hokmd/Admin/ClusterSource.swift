package import Link

/// The other nodes behind the admin port: the scalers, which store the cluster's past, and each
/// node, which stores its own.
package protocol ClusterSource: Sendable {
    /// Returns the answer as a JSON object, with the name of the node that it is from.
    ///
    /// - Parameter name: the node to ask; nil for a query about the whole cluster.
    func answer(
        _ query: NodeQuery, about name: String?
    ) async throws(AdminRefusal) -> (json: [UInt8], node: String)

    /// Adds an action that was carried out to the timeline, with the fields of its audit entry.
    func recordAction(_ fields: [String: String]) async
}
