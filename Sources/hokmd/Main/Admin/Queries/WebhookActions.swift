import Core
import JSON
import Link
import NIOCore
import Platform
import StoreMessages
import StoreRuntime
import Text
import YAML

/// Carries out the commands `hokmd webhooks test`, `resend` and `give-up` with the store of this node.
struct WebhookActions {
    let store: StoreService
    let node: String
    let loop: any EventLoop

    /// Players wait for the store, so it must not work on one commit for long.
    private static let eventsPerCommit = 500
    /// Both leave time for the answer to arrive.
    private static let changeTimeMax = Duration.seconds(2)
    private static let testTimeMax: Int64 = 4

    func test() async throws -> NodeAnswer {
        guard let webhook = store.site?.sender else { throw StoreFailure("no webhook-url") }
        struct Test: Encodable {
            let type = "test"
            let timestamp = RFC3339.text(seconds: UInt64(clamping: SystemClock.seconds))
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
        if let reason = try await outcome.futureResult.get().failure { throw StoreFailure(reason) }
        store.resumeDeliveries()
        return done("accepted")
    }

    /// Without parameters it sends the undelivered events, also those that are no longer retried.
    func resend(_ parameters: [String: String]) async throws -> NodeAnswer {
        let start = try StoreAnswers.position(parameters, "since")
        guard parameters.count < 2 else { throw Self.ambiguous }
        guard store.meter.totals.isSender else { throw StoreFailure("not the sender") }
        if let id = parameters["id"] {
            let isFound = try await store.committed {
                try await store.read { file throws(StoreFailure) in try file.hasResult(id) }
            }
            guard isFound else { return .refused(.notFound, "there is no result of \(quoted(id))") }
            try await store.resend([id], isFirst: true)
            store.resumeDeliveries()
            return done("\(node) sends the result of \(id) again")
        }
        let (count, rest) = try await change(from: start, undeliveredOnly: parameters.isEmpty) {
            try await store.resend($0, isFirst: false)
        }
        store.resumeDeliveries()
        let advice = rest.map { "; for the rest use --since \(RFC3339.text(seconds: $0))" }
        return done("\(node) sends \(Quantities.counted(count, "event")) again\(advice ?? "")")
    }

    func giveUp(_ parameters: [String: String]) async throws -> NodeAnswer {
        let end = try StoreAnswers.position(parameters, "before").time
        guard parameters.count == 1 else { throw Self.ambiguous }
        if let id = parameters["id"] {
            return try await store.giveUp([id]) > 0
                ? done("the result of \(id) is given up")
                : .refused(.notFound, "there is no undelivered result of \(quoted(id))")
        }
        let (count, rest) = try await change(
            from: .init(time: 0), before: end, undeliveredOnly: true
        ) {
            _ = try await store.giveUp($0)
        }
        let advice = rest == nil ? "" : "; repeat the command for the rest"
        return done("\(node) has given up \(Quantities.counted(count, "event"))\(advice)")
    }

    private static let ambiguous = AdminRefusal(.invalid, "name either a match or a time")

    private func done(_ text: String) -> NodeAnswer { .json(["done": text].encodedJSON) }

    /// Calls `body` with the keys of events in their order, for as long as the answer can wait.
    ///
    /// - Returns: their number, and the time of the next event if it has not finished.
    private func change(
        from first: EventPosition, before end: UInt64 = .max, undeliveredOnly: Bool,
        _ body: ([String]) async throws -> Void
    ) async throws -> (count: Int, rest: UInt64?) {
        var start = first
        var count = 0
        let deadline = ContinuousClock.now + Self.changeTimeMax
        repeat {
            let events = try await store.committed {
                try await store.read { [start] file throws(StoreFailure) in
                    try file.events(
                        after: start, undeliveredOnly: undeliveredOnly, limit: Self.eventsPerCommit)
                }
            }.filter { $0.time < end }
            try await body(events.map(\.key))
            count += events.count
            guard events.count == Self.eventsPerCommit else { return (count, nil) }
            start = events[events.count - 1]
        } while .now < deadline
        return (count, start.time)
    }
}
