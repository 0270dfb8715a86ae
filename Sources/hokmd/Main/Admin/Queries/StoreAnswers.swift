internal import Core
internal import JSON
internal import Link
internal import NIOCore
internal import Policy
internal import Rooms
internal import StoreMessages
internal import StoreRuntime
internal import YAML

/// The answer to `GET /v1/webhooks`.
struct WebhooksReport: Codable {
    struct Replica: Codable {
        var node: String
        /// `sender`, `standby`, `copying`, `failing` or `unknown`.
        var role: String
        /// The webhook's scheme, host and port; nil if the node has none.
        var site: String?
        var undelivered: Int?
        var oldestUndeliveredSeconds: Int?
        /// Why the latest request has failed; nil if it has not.
        var lastFailure: String?
        /// The rest of the pause that the site has asked for with `Retry-After`.
        var pausedSeconds: Int?
        var bytes: Int?
        var bytesMax: Int?
        /// What is wrong with the node's files, or why it has not answered.
        var problem: String?
    }

    /// The highest number among the replicas; nil if none has reported one.
    var undelivered: Int?
    var keepers: [Replica]
}

/// Answers the queries of admin ports with the store of this node.
struct StoreAnswers {
    let store: StoreService
    let node: String
    let loop: any EventLoop

    private static let limits = 1...1_000
    /// More results would hardly ever fit into an answer.
    private static let pageEntriesMax = 200
    /// The search for the results of a pool goes on with the next page after this time.
    private static let searchTimeMax = Duration.seconds(1)

    func answer(_ query: NodeQuery) async -> NodeAnswer {
        do {
            if query.topic == .webhooks { return .json(report.encodedJSON) }
            let actions = WebhookActions(store: store, node: node, loop: loop)
            if query.topic == .testWebhook { return try await actions.test() }
            if query.topic == .resendWebhook { return try await actions.resend(query.parameters) }
            if query.topic == .giveUpWebhook {
                _ = try current()
                return try await actions.giveUp(query.parameters)
            }
            if query.topic == .backup {
                let page = try await BackupPage(of: store, after: query.parameters["cursor"])
                return .json(page.encodedJSON)
            }
            if query.topic == .recoverDatabase {
                guard let done = try await store.recoverDatabase() else {
                    return .refused(
                        .conflict, "the store refuses no database, so it needs no recovery")
                }
                return .json(["done": done].encodedJSON)
            }
            if [.revoke, .revocations, .erase].contains(query.topic) {
                return try await UserActions(store: store).answer(query)
            }
            guard query.topic == .matches else { return .refused(.unsupported, "no such query") }
            return try await matches(query.parameters)
        } catch let refusal as AdminRefusal {
            return .refused(refusal.code == .invalid ? .invalid : .unavailable, refusal.reason)
        } catch {
            return .refused(
                .unavailable, "\(node): \((error as? StoreFailure)?.reason ?? "\(error)")")
        }
    }

    private var report: WebhooksReport.Replica {
        let totals = store.meter.totals
        let site = store.site?.address
        let role =
            totals.isSender && site != nil ? "sender" : totals.isListed ? "standby" : "copying"
        return WebhooksReport.Replica(
            node: node, role: totals.failure == nil ? role : "failing", site: site,
            undelivered: site.map { _ in totals.backlog?.count ?? 0 },
            oldestUndeliveredSeconds: totals.backlog?.ageSeconds,
            lastFailure: totals.lastDeliveryFailure, pausedSeconds: totals.pausedSeconds,
            bytes: totals.bytes, bytesMax: totals.bytesMax,
            problem: totals.failure?.reason ?? totals.secretProblem
                ?? (totals.isFull ? "results-size is used up, so orders are refused" : nil))
    }

    // MARK: Ended matches

    private func matches(_ parameters: [String: String]) async throws -> NodeAnswer {
        let since = try Self.position(parameters, "since")
        let start = try parameters["cursor"].map(Self.position(cursor:)) ?? since
        let count = min(try Self.limit(parameters), Self.pageEntriesMax)
        let (results, searchedTo) = try await current().committed {
            try await self.results(after: start, count: count + 1, parameters)
        }
        var writer = JSONWriter(reserving: 4_096)
        var taken = 0
        writer.beginObject()
        writer.key("matches")
        writer.beginArray()
        for result in results.prefix(count) {
            let match = MatchJSON.ended(result)
            // The cursor needs room too.
            guard writer.bytes.count + match.count < QueryLimits.answerBytesMax - 512 else { break }
            writer.raw(match)
            taken += 1
        }
        writer.endArray()
        let last = taken < results.count ? results.prefix(taken).last : searchedTo
        writer.member("cursor", encoding: last.map { "\($0.time).\($0.key)" })
        writer.endObject()
        return .json(writer.bytes)
    }

    /// Returns at least `count` results, unless there are fewer or the search has stopped at `searchedTo`.
    private func results(after first: EventPosition, count: Int, _ parameters: [String: String])
        async throws -> (results: [SiteEntry], searchedTo: SiteEntry?)
    {
        let pool = parameters["pool"]
        let limit = pool == nil ? count : Self.pageEntriesMax
        let end = ContinuousClock.now + Self.searchTimeMax
        var start = first
        var found: [SiteEntry] = []
        while true {
            let page = try await store.read { [start] reader throws(StoreFailure) -> [SiteEntry] in
                guard let user = parameters["user"] else {
                    return try reader.results(after: start, limit: limit)
                }
                return try reader.events(of: user, after: start, resultsOnly: true, limit: limit)
                    .map(\.entry)
            }
            found += page.filter { pool == nil || $0.pool == pool }
            guard found.count < count, page.count == limit, let last = page.last else {
                return (found, nil)
            }
            guard .now < end else { return (found, last) }
            start = EventPosition(time: last.time, key: last.key)
        }
    }

    static func limit(_ parameters: [String: String]) throws(AdminRefusal) -> Int {
        guard let limit = Int(parameters["limit"] ?? "100"), limits.contains(limit) else {
            throw AdminRefusal(.invalid, "limit must be from 1 to \(limits.upperBound)")
        }
        return limit
    }

    /// A disk that can't write, or still catches up, would leave results out.
    func current() throws(AdminRefusal) -> StoreService {
        if let reason = store.meter.totals.failure?.reason {
            throw AdminRefusal(.unavailable, "\(node): \(reason)")
        }
        guard store.meter.totals.isListed else {
            throw AdminRefusal(.unavailable, "\(node) is still copying the results")
        }
        return store
    }

    /// The place of the time that a parameter names; the beginning without that parameter.
    static func position(_ parameters: [String: String], _ name: String) throws(AdminRefusal)
        -> EventPosition
    {
        guard let text = parameters[name] else { return .init(time: 0) }
        guard let since = Moment(text: text) else {
            throw AdminRefusal(
                .invalid,
                "\(name): \(quoted(text)) where a time such as 2027-03-21T18:00:00Z is expected")
        }
        return .init(time: UInt64(clamping: since.milliseconds / 1_000))
    }

    private static func position(cursor: String) throws(AdminRefusal) -> EventPosition {
        let parts = cursor.split(separator: ".", maxSplits: 1)
        guard parts.count == 2, let time = UInt32(parts[0]) else {
            throw AdminRefusal(.invalid, "cursor must be that of an earlier answer")
        }
        return .init(time: UInt64(time), key: String(parts[1]))
    }
}
