import Admin
import Gossip
import Link
import RoomMessages
import YAML

/// Connects the admin port of this node with the scalers and the other nodes.
struct NodeClusterSource: ClusterSource {
    let queries: NodeQueries
    let courier: EventCourier
    let scaler: ScalerRuntime?

    func answer(
        _ query: NodeQuery, about name: String?
    ) async throws(AdminRefusal) -> NodeQueries.Answer {
        if let name { return try await queries.ask(try presentMember(name), query) }
        let own = queries.gossip.snapshot.own
        if query.isLive { return try await queries.ask(own, query) }
        if query.topic == .runningMatches {
            return try await RunningMatchList(queries: queries).page(query)
        }
        if query.isForStore { return try await StoreQueries(queries: queries).ask(query) }
        if query.topic == .rollout { return try await queries.askActingScaler(query) }
        guard query == NodeQuery(.scaling) else { return try await queries.askScalers(query) }
        // A standby reports its own state, such as an error in its copy of the policy file. It does
        // not answer for other nodes, because it lacks the acting scaler's latest decision.
        guard scaler?.service != nil else { return try await queries.askActingScaler(query) }
        return try await queries.ask(own, query)
    }

    private func presentMember(_ name: String) throws(AdminRefusal) -> ClusterMember {
        guard let member = queries.gossip.snapshot.member(named: name) else {
            throw AdminRefusal(.notFound, "there is no member \(quoted(name))")
        }
        guard member.status.isPresent else {
            throw AdminRefusal(.unavailable, "\(name) has \(member.status)")
        }
        return member
    }

    func answer(_ action: MatchRequest.Action, aboutMatch id: String) async -> MatchAnswer {
        await queries.answer(action, aboutMatch: id)
    }

    func recordAction(_ fields: [String: String]) async {
        var fields = fields
        // Every operator can read the timeline. Addresses stay in the audit log.
        fields["from"] = nil
        // The role `look` reads nothing about users, and a site may send thousands of these.
        guard fields["action"]?.hasPrefix("users ") != true else { return }
        if fields["action"] == AdminAction.drain(node: nil).name, fields["subject"] == nil {
            fields["subject"] = queries.name
        }
        await courier.recordAction(fields)
    }
}
