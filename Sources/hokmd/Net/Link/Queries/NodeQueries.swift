package import Gossip
internal import Synchronization

/// Sends requests to the nodes of the cluster, this one included.
package final class NodeQueries: Sendable {
    package typealias Answer = (json: [UInt8], node: String)

    /// The name of this node.
    package let name: String
    package let gossip: GossipService
    private let service: QueryService
    private let local = Mutex<QueryService.Handler?>(nil)

    /// How long a scaler may take if another one can be asked after it.
    private static let attemptTimeMax = Duration.seconds(3)
    private static let noScaler = AdminRefusal(
        .noScaler, "no scaler runs in this cluster; start a node with --mode scaler")

    package init(gossip: GossipService, service: QueryService) {
        name = gossip.snapshot.own.name
        self.gossip = gossip
        self.service = service
    }

    /// Sets the function that answers for this node. Call it before any service starts.
    package func answerHere(with handler: @escaping QueryService.Handler) {
        local.withLock { $0 = handler }
    }

    /// Lets that function answer other nodes too.
    package func acceptRequests() {
        if let handler = local.withLock({ $0 }) { service.onRequest(handler) }
    }

    /// Sends a request to a node, which may be this one.
    package func send(
        _ request: NodeRequest, to member: ClusterMember, within time: Duration
    ) async throws(QueryFailure) -> NodeAnswer {
        guard member.name == name else {
            return try await service.send(request, to: member.id, within: time)
        }
        guard let handler = local.withLock({ $0 }) else { throw .noAnswer }
        return await handler(request)
    }

    package func ask(
        _ member: ClusterMember, _ query: NodeQuery,
        within time: Duration = QueryLimits.answerTimeMax
    ) async throws(AdminRefusal) -> Answer {
        let answer: NodeAnswer
        do throws(QueryFailure) {
            answer = try await send(.query(query), to: member, within: time)
        } catch { throw AdminRefusal(error, of: member) }
        switch answer {
        case .json(let json): return (json, member.name)
        case .refused(let refusal, let reason): throw AdminRefusal(.init(refusal), reason)
        }
    }

    /// Asks all of these at once. The answers are in the order of their names.
    package func askAll(
        _ members: [ClusterMember], _ query: NodeQuery,
        within time: Duration = QueryLimits.answerTimeMax
    ) async -> [(node: String, answer: Result<[UInt8], AdminRefusal>)] {
        let tasks = members.sorted { $0.name < $1.name }.map { member in
            Task { () -> (String, Result<[UInt8], AdminRefusal>) in
                do throws(AdminRefusal) {
                    return (member.name, .success(try await ask(member, query, within: time).json))
                } catch { return (member.name, .failure(error)) }
            }
        }
        var answers: [(String, Result<[UInt8], AdminRefusal>)] = []
        for task in tasks { answers.append(await task.value) }
        return answers
    }

    // MARK: Scalers

    /// The present scalers of this cluster, the acting one first.
    package var scalers: [ClusterMember] {
        let snapshot = gossip.snapshot
        let all = snapshot.present.filter {
            $0.modes.contains(.scaler) && !snapshot.isOfOtherCluster($0)
        }
        return ScalerRank.sorted(all) { ($0.id, $0.metadata.scalerRank) }
    }

    /// Sends a query to the acting scaler, and to no other.
    package func askActingScaler(_ query: NodeQuery) async throws(AdminRefusal) -> Answer {
        guard let acting = scalers.first else { throw Self.noScaler }
        return try await ask(acting, query)
    }

    /// Asks one scaler after the other. If none answers, throws the reason of the first.
    package func askScalers(_ query: NodeQuery) async throws(AdminRefusal) -> Answer {
        let end = ContinuousClock.now + QueryLimits.answerTimeMax
        let scalers = scalers
        var first: AdminRefusal?
        for scaler in scalers where ContinuousClock.now < end {
            let rest = end - .now
            let time = scaler == scalers.last ? rest : min(rest, Self.attemptTimeMax)
            do throws(AdminRefusal) {
                return try await ask(scaler, query, within: time)
            } catch {
                guard error.code == .unavailable || error.code == .unsupported else { throw error }
                first = first ?? error
            }
        }
        throw first ?? Self.noScaler
    }
}
