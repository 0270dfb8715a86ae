import Admin
import ClusterStore
internal import Core
import Delivery
import Gossip
import JSON
import Link
import NIOCore
import Rooms

/// Finds the ledger that can answer a query, and answers for the ledger of this node.
struct StoreQueries: Sendable {
    let queries: NodeQueries

    /// How long a ledger may take if another one can be asked after it.
    private static let attemptTimeMax = Duration.seconds(3)
    private static let learnersQuery = NodeQuery(.webhooks, ["list": "learners"])
    private static let learnersTimeMax = Duration.seconds(1)
    private static let retryInterval = TimeAmount.milliseconds(100)

    static let noStore = AdminRefusal(
        .unavailable, "this needs a node with a state-dir, and no member of release 0.3.0")

    func ask(_ query: NodeQuery) async throws(AdminRefusal) -> NodeQueries.Answer {
        guard !query.needsStore || queries.gossip.snapshot.view?.usesStore == true else {
            throw Self.noStore
        }
        let ledgers = queries.gossip.snapshot.ledgers
        if query.topic == .webhooks { return await status(of: ledgers + learners(beside: ledgers)) }
        guard [.testWebhook, .resendWebhook].contains(query.topic) else {
            return try await askOne(of: ledgers, query)
        }
        let senders = ledgers.filter(\.metadata.deliversResults)
        guard !senders.isEmpty else {
            throw AdminRefusal(.conflict, "no node with a state-dir has a webhook-url")
        }
        return query.topic == .testWebhook
            ? try await test(from: senders) : try await askOne(of: senders, query)
    }

    func answerHere(_ query: NodeQuery) async -> NodeAnswer {
        if query == Self.learnersQuery {
            let learners = queries.node.store?.status.learners ?? []
            return .json(["nodes": learners.map(queries.gossip.snapshot.name)].encodedJSON)
        }
        // A former primary would take the database from the present one.
        if query.topic == .recoverDatabase, !queries.gossip.snapshot.seesMajority {
            return .refused(.unavailable, "\(queries.node.name) has no quorum")
        }
        guard let ledger = queries.node.ledger else { return noLedger }
        return await StoreAnswers(
            ledger: ledger, node: queries.node.name, loop: queries.gossip.eventLoop
        )
        .answer(query)
    }

    /// Stores the event of a `NodeRequest.post`, if the site wants it.
    func storeHere(_ event: [UInt8]) async -> NodeAnswer {
        guard let ledger = queries.node.ledger else { return noLedger }
        var reader = WireReader(event.span.bytes)
        guard let entry = try? SiteEntry(from: &reader), let type = entry.event, !entry.isResult
        else { return .refused(.invalid, "\(queries.node.name) can't read the event") }
        if ledger.site?.events.contains(type) == true {
            do { try await ledger.post(entry) } catch { return noLedger }
        }
        return .json(Array("{}".utf8))
    }

    private var noLedger: NodeAnswer {
        .refused(.unavailable, "\(queries.node.name) stores no results")
    }

    /// Asks the store's primary, and repeats the query through a change of the view.
    private func askOne(of ledgers: [ClusterMember], _ query: NodeQuery)
        async throws(AdminRefusal) -> NodeQueries.Answer
    {
        let (gossip, end) = (queries.gossip, ContinuousClock.now + Self.attemptTimeMax)
        guard !gossip.snapshot.replicas.isEmpty else { return try await askInTurn(ledgers, query) }
        while true {
            do throws(AdminRefusal) {
                guard let primary = gossip.snapshot.ledgers.first else {
                    throw AdminRefusal(.unavailable, "no replica of the store runs")
                }
                return try await queries.ask(primary, query)
            } catch {
                guard error.code == .unavailable, .now < end else { throw error }
            }
            try? await gossip.eventLoop.scheduleTask(in: Self.retryInterval) {}.futureResult.get()
        }
    }

    private func askInTurn(_ ledgers: [ClusterMember], _ query: NodeQuery)
        async throws(AdminRefusal) -> NodeQueries.Answer
    {
        let end = ContinuousClock.now + QueryLimits.answerTimeMax
        var reasons: [String] = []
        for ledger in ledgers where ContinuousClock.now < end {
            let time = ledger == ledgers.last ? end - .now : min(end - .now, Self.attemptTimeMax)
            do throws(AdminRefusal) {
                return try await queries.ask(ledger, query, within: time)
            } catch {
                guard error.code == .unavailable else { throw error }
                reasons.append(error.reason)
            }
        }
        throw AdminRefusal(
            .unavailable,
            reasons.isEmpty ? "no node with a state-dir runs" : reasons.joined(separator: "; "))
    }

    /// The disks that catch up with the store. Only its primary has their names.
    private func learners(beside replicas: [ClusterMember]) async -> [ClusterMember] {
        let snapshot = queries.gossip.snapshot
        let others = snapshot.participants.filter {
            $0.metadata.hasStoreDisk && !replicas.map(\.id).contains($0.id)
        }
        guard snapshot.view?.usesStore == true, !others.isEmpty, let primary = replicas.first,
            let answer = try? await queries.ask(
                primary, Self.learnersQuery, within: Self.learnersTimeMax),
            let names = try? [String: [String]](json: answer.json)["nodes"]
        else { return [] }
        return others.filter { names.contains($0.name) }
    }

    private func status(of ledgers: [ClusterMember]) async -> NodeQueries.Answer {
        let reports = await queries.askAll(ledgers, NodeQuery(.webhooks)).map { node, answer in
            var unknown = WebhooksReport.Keeper(node: node, role: "unknown")
            if case .failure(let refusal) = answer { unknown.problem = refusal.reason }
            return (try? WebhooksReport.Keeper(json: answer.get())) ?? unknown
        }
        let undelivered = reports.compactMap(\.undelivered).max()
        return (
            WebhooksReport(undelivered: undelivered, keepers: reports).encodedJSON,
            queries.node.name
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
        return (done.encodedJSON, queries.node.name)
    }
}

extension ClusterSnapshot {
    /// The present replicas, with the primary first. Without the store, the present keepers that have
    /// a disk, with this node first.
    var ledgers: [ClusterMember] {
        if view?.usesStore == true {
            return replicas.compactMap { self[$0] }.filter(\.status.isPresent)
        }
        let keepers = view.map(KeeperRoster(members).keepers) ?? []
        let all = present.filter { keepers.contains($0.id) && $0.canStoreRooms }
        return all.filter { $0.id == own.id } + all.filter { $0.id != own.id }
    }

    /// Whether a node posts events to a site, or did until it failed.
    var hasWebhook: Bool { members.contains { $0.metadata.deliversResults && $0.status != .left } }
}
