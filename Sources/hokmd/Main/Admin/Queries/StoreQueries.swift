internal import Core
internal import Gossip
internal import JSON
internal import Link
internal import NIOCore
internal import StoreMessages
internal import StoreRuntime

/// Finds the replica that can answer a query, and answers for the store of this node.
struct StoreQueries: Sendable {
    let queries: NodeQueries

    /// How long a query is repeated while the store changes its primary.
    private static let attemptTimeMax = Duration.seconds(3)
    private static let learnersQuery = NodeQuery(.webhooks, ["list": "learners"])
    private static let learnersTimeMax = Duration.seconds(1)
    private static let retryInterval = TimeAmount.milliseconds(100)

    func ask(_ query: NodeQuery) async throws(AdminRefusal) -> NodeQueries.Answer {
        let replicas = queries.gossip.snapshot.presentReplicas
        if query.topic == .webhooks {
            return await status(of: replicas + learners(beside: replicas))
        }
        guard [.testWebhook, .resendWebhook].contains(query.topic) else {
            return try await askPrimary(query)
        }
        let senders = replicas.filter(\.metadata.deliversResults)
        guard !senders.isEmpty else {
            throw AdminRefusal(.conflict, "no node with a state-dir has a webhook-url")
        }
        return query.topic == .testWebhook
            ? try await test(from: senders) : try await askPrimary(query)
    }

    func answer(_ query: NodeQuery, with store: StoreService?) async -> NodeAnswer {
        if query == Self.learnersQuery {
            let learners = store?.status.learners ?? []
            return .json(["nodes": learners.map(queries.gossip.snapshot.name)].encodedJSON)
        }
        // A former primary would take the database from the present one.
        if query.topic == .recoverDatabase, !queries.gossip.snapshot.seesMajority {
            return .refused(.unavailable, "\(queries.name) has no quorum")
        }
        // An answer or a backup would lack the results that are still in the nodes' files.
        if queries.gossip.snapshot.view?.awaitsImport == true,
            ![.webhooks, .testWebhook, .revocations].contains(query.topic)
        {
            return .refused(.unavailable, ImportReport.running)
        }
        guard let store else { return noStore }
        return await StoreAnswers(
            store: store, node: queries.name, loop: queries.gossip.eventLoop
        )
        .answer(query)
    }

    /// Stores the event of a `NodeRequest.post`, if the site wants it.
    func store(_ event: [UInt8], in store: StoreService?) async -> NodeAnswer {
        guard let store else { return noStore }
        var reader = WireReader(event.span.bytes)
        guard let entry = try? SiteEntry(from: &reader), let type = entry.event, !entry.isResult
        else { return .refused(.invalid, "\(queries.name) can't read the event") }
        if store.site?.events.contains(type) == true {
            do { try await store.post(entry) } catch { return noStore }
        }
        return .json(Array("{}".utf8))
    }

    private var noStore: NodeAnswer {
        .refused(.unavailable, "\(queries.name) stores no results")
    }

    /// Asks the store's primary, and repeats the query through a change of the view.
    private func askPrimary(_ query: NodeQuery)
        async throws(AdminRefusal) -> NodeQueries.Answer
    {
        let gossip = queries.gossip
        let end = ContinuousClock.now + Self.attemptTimeMax
        guard !gossip.snapshot.replicas.isEmpty else {
            throw AdminRefusal(.unavailable, "no node with a state-dir runs")
        }
        while true {
            do throws(AdminRefusal) {
                guard let primary = gossip.snapshot.presentReplicas.first else {
                    throw AdminRefusal(.unavailable, "no replica of the store runs")
                }
                return try await queries.ask(primary, query)
            } catch {
                guard error.code == .unavailable, .now < end else { throw error }
            }
            try? await gossip.eventLoop.scheduleTask(in: Self.retryInterval) {}.futureResult.get()
        }
    }

    /// The disks that catch up with the store. Only its primary has their names.
    private func learners(beside replicas: [ClusterMember]) async -> [ClusterMember] {
        let snapshot = queries.gossip.snapshot
        let others = snapshot.participants.filter {
            $0.metadata.hasStoreDisk && !replicas.map(\.id).contains($0.id)
        }
        guard !others.isEmpty, let primary = replicas.first,
            let answer = try? await queries.ask(
                primary, Self.learnersQuery, within: Self.learnersTimeMax),
            let names = try? [String: [String]](json: answer.json)["nodes"]
        else { return [] }
        return others.filter { names.contains($0.name) }
    }

    private func status(of replicas: [ClusterMember]) async -> NodeQueries.Answer {
        let reports = await queries.askAll(replicas, NodeQuery(.webhooks)).map { node, answer in
            var unknown = WebhooksReport.Replica(node: node, role: "unknown")
            if case .failure(let refusal) = answer { unknown.problem = refusal.reason }
            return (try? WebhooksReport.Replica(json: answer.get())) ?? unknown
        }
        let undelivered = reports.compactMap(\.undelivered).max()
        return (
            WebhooksReport(undelivered: undelivered, keepers: reports).encodedJSON,
            queries.name
        )
    }

    /// Each of them may become the sender, and has a network and a secret file of its own.
    private func test(from senders: [ClusterMember]) async throws(AdminRefusal)
        -> NodeQueries.Answer
    {
        let answers = await queries.askAll(senders, NodeQuery(.testWebhook))
        let failures = answers.compactMap {
            if case .failure(let refusal) = $0.answer { refusal.reason } else { nil }
        }
        guard failures.isEmpty else {
            throw AdminRefusal(.unavailable, failures.joined(separator: "; "))
        }
        let names = answers.map(\.node).joined(separator: ", ")
        let done = ["done": "the site has accepted a test event from \(names)"]
        return (done.encodedJSON, queries.name)
    }
}
