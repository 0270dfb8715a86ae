package import Gossip
package import Link
internal import NIOCore
internal import Synchronization

/// Sends calls to the nodes of the cluster, this one included.
package final class NodeQueries: Sendable {
    package typealias Handler = @Sendable (any AdminCall) async throws(AdminRefusal) -> CallReply

    /// A `Mutex` must not hold a function directly: each `withLock` would wrap it in another thunk, for good.
    private struct Local {
        var handler: Handler?
    }

    /// The name of this node.
    package let name: String
    package let gossip: GossipService
    private let service: QueryService
    private let local = Mutex(Local())

    /// How long a scaler may take if another one can be asked after it, and how long a call is
    /// repeated while the store changes its primary.
    private static let attemptTimeMax = Duration.seconds(3)
    private static let retryInterval = TimeAmount.milliseconds(100)
    private static let noScaler = AdminRefusal(
        .noScaler, "no scaler runs in this cluster; start a node with --mode scaler")

    package init(gossip: GossipService, service: QueryService) {
        name = gossip.snapshot.own.name
        self.gossip = gossip
        self.service = service
    }

    /// Sets the function that answers for this node. Call it before any service starts.
    package func answerHere(with handler: @escaping Handler) {
        local.withLock { $0.handler = handler }
    }

    /// Lets that function answer these calls of other nodes too.
    package func accept(_ calls: [any AdminCall.Type]) {
        service.onRequest { request in
            do throws(AdminRefusal) {
                let reply = try await self.answerHere(Self.call(in: request, among: calls))
                return LinkCoding.encode(.success(reply.body))
            } catch { return LinkCoding.encode(.failure(error)) }
        }
    }

    /// Decodes the request of another node.
    package static func call(in request: [UInt8], among calls: [any AdminCall.Type])
        throws(AdminRefusal) -> any AdminCall
    {
        let unsupported = AdminRefusal(
            .unsupported, "the node's version does not support this request")
        guard let topic = request.first, let type = calls.first(where: { $0.topic == topic })
        else { throw unsupported }
        do { return try type.init(payload: Array(request.dropFirst())) } catch {
            throw error as? AdminRefusal ?? unsupported
        }
    }

    private func answerHere(_ call: any AdminCall) async throws(AdminRefusal) -> CallReply {
        guard let handler = local.withLock({ $0.handler }) else {
            throw AdminRefusal(.noAnswer, of: name)
        }
        return try await handler(call)
    }

    // MARK: Chosen members

    private func send(
        _ call: some AdminCall, to member: ClusterMember,
        within time: Duration = QueryLimits.answerTimeMax
    ) async throws(AdminRefusal) -> CallReply {
        guard member.name != name else {
            return CallReply(try await answerHere(call).body, node: name)
        }
        let body = try await service.send(call, to: member.id, named: member.name, within: time)
        return CallReply(body, node: member.name)
    }

    package func ask<Call: AdminCall>(
        _ member: ClusterMember, _ call: Call, within time: Duration = QueryLimits.answerTimeMax
    ) async throws(AdminRefusal) -> Call.Answer {
        try await send(call, to: member, within: time).decoded()
    }

    /// Asks all of these at once. The answers are in the order of their names.
    package func askAll<Call: AdminCall>(
        _ members: [ClusterMember], _ call: Call, within time: Duration = QueryLimits.answerTimeMax
    ) async -> [(node: String, answer: Result<Call.Answer, AdminRefusal>)] {
        let tasks = members.sorted { $0.name < $1.name }.map { member in
            Task { () -> (String, Result<Call.Answer, AdminRefusal>) in
                do throws(AdminRefusal) {
                    return (member.name, .success(try await ask(member, call, within: time)))
                } catch { return (member.name, .failure(error)) }
            }
        }
        var answers: [(String, Result<Call.Answer, AdminRefusal>)] = []
        for task in tasks { answers.append(await task.value) }
        return answers
    }

    // MARK: The call's own target

    package func ask<Call: AdminCall>(_ call: Call) async throws(AdminRefusal) -> Call.Answer {
        try await send(call, to: call.target).decoded()
    }

    package func send(_ call: some AdminCall, to target: CallTarget) async throws(AdminRefusal)
        -> CallReply
    {
        switch target {
        case .receiver: return try await send(call, to: gossip.snapshot.own)
        case .member(let name): return try await send(call, to: presentMember(name))
        case .primary: return try await sendToPrimary(call)
        case .anyScaler: return try await sendToScalers(call)
        case .actingScaler:
            guard let acting = scalers.first else { throw Self.noScaler }
            return try await send(call, to: acting)
        }
    }

    /// The present scalers of this cluster, the acting one first.
    package var scalers: [ClusterMember] {
        let snapshot = gossip.snapshot
        let all = snapshot.present.filter {
            $0.modes.contains(.scaler) && !snapshot.isOfOtherCluster($0)
        }
        return ScalerRank.sorted(all) { ($0.id, $0.metadata.scalerRank) }
    }

    /// Repeats `body` for at most this long while it is refused as unavailable.
    package func repeating<Value>(
        for time: Duration, _ body: () async throws(AdminRefusal) -> Value
    ) async throws(AdminRefusal) -> Value {
        let end = ContinuousClock.now + time
        while true {
            do { return try await body() } catch {
                guard error.code == .unavailable, .now < end else { throw error }
            }
            try? await gossip.eventLoop.scheduleTask(in: Self.retryInterval) {}.futureResult.get()
        }
    }

    private func presentMember(_ name: String) throws(AdminRefusal) -> ClusterMember {
        guard let member = gossip.snapshot.member(named: name) else { throw .noMember(name) }
        guard member.status.isPresent else { throw .unavailable("\(name) has \(member.status)") }
        return member
    }

    private func sendToPrimary(_ call: some AdminCall) async throws(AdminRefusal) -> CallReply {
        guard !gossip.snapshot.replicas.isEmpty else {
            throw .unavailable("no node with a state-dir runs")
        }
        return try await repeating(for: Self.attemptTimeMax) { () throws(AdminRefusal) in
            guard let primary = gossip.snapshot.presentReplicas.first else {
                throw .unavailable("no replica of the store runs")
            }
            return try await send(call, to: primary)
        }
    }

    /// Asks one scaler after the other. If none answers, throws the reason of the first.
    private func sendToScalers(_ call: some AdminCall) async throws(AdminRefusal) -> CallReply {
        let end = ContinuousClock.now + QueryLimits.answerTimeMax
        let scalers = scalers
        var first: AdminRefusal?
        for scaler in scalers where ContinuousClock.now < end {
            let rest = end - .now
            let time = scaler == scalers.last ? rest : min(rest, Self.attemptTimeMax)
            do throws(AdminRefusal) {
                return try await send(call, to: scaler, within: time)
            } catch {
                guard error.code == .unavailable || error.code == .unsupported else { throw error }
                first = first ?? error
            }
        }
        throw first ?? Self.noScaler
    }
}
