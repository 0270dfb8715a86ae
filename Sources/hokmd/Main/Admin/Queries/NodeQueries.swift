import Admin
internal import Core
import Gossip
import Link
import Scaler
import YAML

/// Finds the node that can answer a query and asks it. Also answers the requests of other nodes.
struct NodeQueries: Sendable {
    typealias Answer = (json: [UInt8], node: String)

    let node: LocalNode
    let gossip: GossipService

    /// How long a scaler may take if another one can be asked after it.
    private static let attemptTimeMax = Duration.seconds(3)

    /// The present scalers of this cluster, the acting one first.
    var scalers: [ClusterMember] {
        let snapshot = gossip.snapshot
        let all = snapshot.present.filter {
            $0.modes.contains(.scaler) && !snapshot.isOfOtherCluster($0)
        }
        return ScalerRank.sorted(all) { ($0.id, $0.metadata.scalerRank) }
    }

    /// - Parameter name: the node to ask; nil for a query about the whole cluster.
    func answer(_ query: NodeQuery, about name: String?) async throws(AdminRefusal) -> Answer {
        if let name { return try await ask(try presentMember(name), query) }
        if query.isLive { return try await ask(gossip.snapshot.own, query) }
        if query.topic == .runningMatches {
            return try await RunningMatchList(queries: self).page(query)
        }
        if query.isForStore { return try await StoreQueries(queries: self).ask(query) }
        if query.topic == .rollout { return try await askActingScaler(query) }
        guard query == NodeQuery(.scaling) else { return try await askScalers(query) }
        // A standby reports its own state, such as an error in its copy of the policy file. It does
        // not answer for other nodes, because it lacks the acting scaler's latest decision.
        guard node.scaler != nil else { return try await askActingScaler(query) }
        return try await ask(gossip.snapshot.own, query)
    }

    /// Sends a query to the acting scaler, and to no other.
    func askActingScaler(_ query: NodeQuery) async throws(AdminRefusal) -> Answer {
        guard let acting = scalers.first else { throw Self.noScaler }
        return try await ask(acting, query)
    }

    /// Asks all of these at once. The answers are in the order of their names.
    func askAll(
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

    /// Sends a request to a node, which may be this one.
    func send(
        _ request: NodeRequest, to member: ClusterMember, within time: Duration
    ) async throws(QueryFailure) -> NodeAnswer {
        guard member.name != node.name else { return await answerHere(request) }
        return try await node.reports.queries.send(request, to: member.id, within: time)
    }

    /// Answers a request with the data of this node.
    func answerHere(_ request: NodeRequest) async -> NodeAnswer {
        var starting: NodeAnswer {
            .refused(.unavailable, "the scaler of \(node.name) is starting")
        }
        switch request {
        case .query(let query) where query.isLive || query.topic == .nodeHistory:
            return node.answer(query)
        case .query(let query) where query.topic == .audit:
            return await ScalerAudit.answer(query, on: node)
        case .query(let query) where query.topic == .challenge:
            return await ACMEChallenges.answer(query, from: node.game?.players?.acmeWebroot)
        case .query(let query) where query.topic == .runningMatches:
            return await RunningMatchList(queries: self).answerHere(query)
        case .query(let query) where query.topic == .revoked:
            return await node.revocations.receive(query)
        case .query(let query) where query.topic == .revenue:
            return await revenue(in: query.parameters["field"] ?? "")
        case .query(let query) where query.topic == .costs:
            return await addingRevenue(to: node.scaler?.answer(query) ?? starting)
        case .query(let query) where query.topic == .formerRooms:
            return node.game?.importer?.files.rooms(for: query)
                ?? .refused(.unavailable, "\(node.name) is starting")
        case .query(let query) where query.isForStore:
            return await StoreQueries(queries: self).answerHere(query)
        case .query(let query): return await node.scaler?.answer(query) ?? starting
        case .post(let event): return await StoreQueries(queries: self).storeHere(event)
        case .adopt(let page): return await FileExport.storeHere(page, self)
        case .match(let bytes): return await answerHere(match: bytes)
        case .record(let events):
            guard let scaler = node.scaler else { return starting }
            scaler.record(events)
            return .json(Array("{}".utf8))
        }
    }

    private static let noScaler = AdminRefusal(
        .noScaler, "no scaler runs in this cluster; start a node with --mode scaler")

    private func presentMember(_ name: String) throws(AdminRefusal) -> ClusterMember {
        guard let member = gossip.snapshot.member(named: name) else {
            throw AdminRefusal(.notFound, "there is no member \(quoted(name))")
        }
        guard member.status.isPresent else {
            throw AdminRefusal(.unavailable, "\(name) has \(member.status)")
        }
        return member
    }

    /// Asks one scaler after the other. If none answers, throws the reason of the first.
    private func askScalers(_ query: NodeQuery) async throws(AdminRefusal) -> Answer {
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

    func ask(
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
}

extension AdminRefusal {
    init(_ failure: QueryFailure, of member: ClusterMember) {
        let name = member.name
        switch failure {
        case .noRoute:
            self.init(.unavailable, "\(name) is out of reach: no server has a link to it")
        case .busy: self.init(.unavailable, "too many queries are under way")
        case .noAnswer: self.init(.unavailable, "\(name) did not answer")
        }
    }
}

extension AdminRefusal.Code {
    fileprivate init(_ refusal: NodeAnswer.Refusal) {
        switch refusal {
        case .invalid: self = .invalid
        case .notFound: self = .notFound
        case .conflict: self = .conflict
        case .unavailable: self = .unavailable
        case .unsupported: self = .unsupported
        }
    }
}
