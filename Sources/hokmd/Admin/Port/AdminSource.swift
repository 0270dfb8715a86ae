package import Link
package import RoomMessages

/// The node behind the admin port: provides its reports and carries out operators' actions.
///
/// Every function MUST return within seconds: the port stops waiting after
/// `AdminLimits.answerTimeMax`. Reports contain no card, token or key.
package protocol AdminSource: Sendable {
    /// Why this node is not ready to do its work; nil if it is ready.
    func notReadyReason() async -> String?
    func report(_ report: AdminReport) async throws(AdminRefusal) -> any Encodable & Sendable
    /// The load that the scaler has recorded, one line a minute, as CSV; nil if this node runs no
    /// scaler.
    func scalingTrace() async -> String?
    /// Carries out an action and returns one line that describes what was done. An action that
    /// takes longer than a few seconds is only started; the status shows its progress.
    ///
    /// - Parameter name: the operator's name, if it is known.
    func perform(_ action: AdminAction, by name: String?) async throws(AdminRefusal) -> String
}

/// The other nodes behind the admin port: the scalers, which store the cluster's past, and each
/// node, which stores its own.
package protocol ClusterSource: Sendable {
    /// Returns the answer as a JSON object, with the name of the node that it is from.
    ///
    /// - Parameter name: the node to ask; nil for a query about the whole cluster.
    func answer(
        _ query: NodeQuery, about name: String?
    ) async throws(AdminRefusal) -> (json: [UInt8], node: String)

    /// Asks the server that has the match, or would get it. It waits for the end of a failover.
    func answer(_ action: MatchRequest.Action, aboutMatch id: String) async -> MatchAnswer

    /// Adds an action that was carried out to the timeline, with the fields of its audit entry.
    func recordAction(_ fields: [String: String]) async
}
