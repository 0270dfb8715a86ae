import Admin
internal import Core
import JSON
import Ledger
import Link
import NIOCore
import Platform
import Policy
import Rooms
import YAML

/// The answer to `GET /v1/webhooks`.
struct WebhooksReport: Codable {
    struct Keeper: Codable {
        var node: String
        /// `sender`, `standby`, `copying`, `failing` or `unknown`.
        var role: String
        /// The webhook's scheme, host and port; nil if the node has none.
        var site: String?
        var undelivered: Int?
        var oldestUndeliveredSeconds: Int?
        /// Why the latest request has failed; nil if it has not.
        var lastFailure: String?
        var bytes: Int?
        var bytesMax: Int?
        /// What is wrong with the node's files, or why it has not answered.
        var problem: String?
    }

    /// The highest number among the keepers; nil if none has reported one.
    var undelivered: Int?
    var keepers: [Keeper]
}

/// Answers the queries of admin ports with the ledger of this node.
struct LedgerAnswers {
    let ledger: LedgerService
    let node: String
    let loop: any EventLoop

    private static let limits = 1...1_000
    /// More results would hardly ever fit into an answer.
    private static let pageEntriesMax = 200
    /// Players wait for the ledger, so it must not work on one commit for long.
    private static let resentPerCommit = 500
    /// Both leave time for the answer to arrive.
    private static let resendTimeMax = Duration.seconds(2)
    private static let testTimeMax: Int64 = 4

    func answer(_ query: NodeQuery) async -> NodeAnswer {
        do {
            if query.topic == .webhooks { return .json(report.encodedJSON) }
            if query.topic == .testWebhook { return try await test() }
            if query.topic == .resendWebhook { return try await resend(query.parameters) }
            guard query.topic == .matches else { return .refused(.unsupported, "no such query") }
            return try await matches(query.parameters)
        } catch let refusal as AdminRefusal {
            return .refused(refusal.code == .invalid ? .invalid : .unavailable, refusal.reason)
        } catch {
            return .refused(
                .unavailable, "\(node): \((error as? LedgerFailure)?.reason ?? "\(error)")")
        }
    }

    private var report: WebhooksReport.Keeper {
        let (totals, site) = (ledger.totals, ledger.options.site)
        let role =
            totals.isSender && site != nil ? "sender" : totals.isCurrent ? "standby" : "copying"
        return WebhooksReport.Keeper(
            node: node, role: totals.failure == nil ? role : "failing", site: site,
            undelivered: site.map { _ in totals.backlog?.count ?? 0 },
            oldestUndeliveredSeconds: totals.backlog?.ageSeconds,
            lastFailure: totals.lastDeliveryFailure, bytes: totals.bytes, bytesMax: totals.bytesMax,
            problem: totals.failure ?? totals.secretProblem)
    }

    // MARK: Ended matches

    private func matches(_ parameters: [String: String]) async throws -> NodeAnswer {
        guard let limit = Int(parameters["limit"] ?? "100"), Self.limits.contains(limit) else {
            throw AdminRefusal(.invalid, "limit must be from 1 to \(Self.limits.upperBound)")
        }
        let since = try Self.position(since: parameters["since"])
        let start = try parameters["cursor"].map(Self.position(cursor:)) ?? since
        let count = min(limit, Self.pageEntriesMax)
        let results = try await current().perform { storage throws(LedgerFailure) in
            try storage.results(after: start, limit: count + 1)
        }
        var (writer, taken) = (JSONWriter(reserving: 4_096), 0)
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
        let last = taken < results.count ? results.prefix(taken).last : nil
        writer.member("cursor", encoding: last.map { "\($0.time).\($0.key)" })
        writer.endObject()
        return .json(writer.bytes)
    }

    /// A ledger that can't write, or still copies from the others, would leave results out.
    func current() throws(AdminRefusal) -> LedgerService {
        if let reason = ledger.totals.failure {
            throw AdminRefusal(.unavailable, "\(node): \(reason)")
        }
        guard ledger.totals.isCurrent else {
            throw AdminRefusal(.unavailable, "\(node) is still copying the results")
        }
        return ledger
    }

    private static func position(since text: String?) throws(AdminRefusal) -> StoredLedger.Position
    {
        guard let text else { return .init(time: 0) }
        guard let since = Moment(text: text) else {
            throw AdminRefusal(
                .invalid,
                "since: \(quoted(text)) where a time such as 2027-03-21T18:00:00Z is expected")
        }
        return .init(time: UInt64(clamping: since.milliseconds / 1_000))
    }

    private static func position(cursor: String) throws(AdminRefusal) -> StoredLedger.Position {
        let parts = cursor.split(separator: ".", maxSplits: 1)
        guard parts.count == 2, let time = UInt32(parts[0]) else {
            throw AdminRefusal(.invalid, "cursor must be that of an earlier answer")
        }
        return .init(time: UInt64(time), key: String(parts[1]))
    }

    // MARK: Actions

    private func done(_ text: String) -> NodeAnswer { .json(["done": text].encodedJSON) }

    private func test() async throws -> NodeAnswer {
        guard let webhook = ledger.options.webhook else { throw LedgerFailure("no webhook-url") }
        struct Test: Encodable {
            let type = "test"
            let timestamp = LedgerEntry.text(seconds: UInt64(clamping: SystemClock.seconds))
            let data: [String: String]
        }
        let outcome = loop.makePromise(of: DeliveryOutcome.self)
        webhook.send(
            id: "msg_test" + String(UInt64.random(in: 0 ... .max), radix: 16),
            body: Test(data: ["node": node]).encodedJSON
        ) { outcome.succeed($0) }
        loop.scheduleTask(in: .seconds(Self.testTimeMax)) {
            outcome.succeed(
                .failed(reason: "no response within \(Self.testTimeMax) s", retryAfter: nil))
        }
        guard case .failed(let reason, _) = try await outcome.futureResult.get() else {
            return done("accepted")
        }
        throw LedgerFailure(reason)
    }

    /// Without parameters it sends the undelivered events, also those that were given up.
    private func resend(_ parameters: [String: String]) async throws -> NodeAnswer {
        var start = try Self.position(since: parameters["since"])
        guard parameters.count < 2 else {
            throw AdminRefusal(.invalid, "name either a match or a time")
        }
        guard ledger.totals.isSender else { throw LedgerFailure("not the sender") }
        let now = SystemClock.milliseconds
        if let id = parameters["id"] {
            let isFound = try await ledger.perform { storage throws(LedgerFailure) in
                guard try storage.entry(id)?.isResult == true else { return false }
                try storage.reschedule(id, due: now)
                return true
            }
            return isFound
                ? done("\(node) sends the result of \(id) again")
                : .refused(.notFound, "there is no result of \(quoted(id))")
        }
        var count = 0
        let end = ContinuousClock.now + Self.resendTimeMax
        var summary: String { "\(node) sends \(Quantities.counted(count, "event")) again" }
        repeat {
            let events = try await ledger.perform { [start, count] storage throws(LedgerFailure) in
                let events = try storage.events(
                    after: start, undeliveredOnly: parameters.isEmpty, limit: Self.resentPerCommit)
                // One event a millisecond, so that new results need not wait for all of them.
                for (number, event) in zip(count..., events) {
                    try storage.reschedule(event.key, due: now + Int64(number))
                }
                return events
            }
            count += events.count
            guard events.count == Self.resentPerCommit else { return done(summary) }
            start = events[events.count - 1]
        } while .now < end
        return done("\(summary); for the rest use --since \(LedgerEntry.text(seconds: start.time))")
    }
}
