package import Calls
internal import Core
internal import JSON
package import Monitoring
internal import NIOCore
internal import Platform
package import Scaler
internal import StoreMessages

/// Takes this node's events `scaling` and `alarm` to the store, and repeats each until it is stored.
/// The primary decides whether the site wants it.
package final class SiteEvents: Sendable {
    private struct ScalingData: Encodable {
        let action: String
        /// The server, or the version of a rollback.
        let subject: String
        let reason: String
        let outcome: String
        let failure: String?
    }

    private struct AlarmData: Encodable {
        let name: String
        let state: String
        let severity: Alarm.Severity
        let node: String?
        let text: String
    }

    private let queries: NodeQueries
    private let queue = AsyncStream<SiteEntry>.makeStream(
        bufferingPolicy: .bufferingNewest(EventOutbox.eventsMax))

    private static let retryInterval = TimeAmount.seconds(1)

    package init(_ queries: NodeQueries) { self.queries = queries }

    package func add(_ action: ScalerAction, _ outcome: ScalerAction.Outcome) {
        let (word, failure): (String, String?) =
            switch outcome {
            case .done: ("done", nil)
            case .failed(let reason): ("failed", reason)
            case .unknown(let reason): ("unknown", reason)
            }
        let kind = action.id.kind == .rollBack ? "roll_back" : action.id.kind.rawValue
        add(
            .scaling,
            ScalingData(
                action: kind, subject: action.id.subject, reason: action.reason, outcome: word,
                failure: failure))
    }

    package func add(_ alarm: Alarm, isRaised: Bool) {
        add(
            .alarm,
            AlarmData(
                name: alarm.name, state: isRaised ? "raised" : "ended", severity: alarm.severity,
                node: alarm.node, text: alarm.text))
    }

    private func add(_ event: WebhookEvent, _ data: some Encodable) {
        queue.continuation.yield(
            SiteEntry(
                event, origin: "\(queries.name) \(UInt64.random(in: 0 ... .max))",
                time: UInt64(clamping: SystemClock.seconds), data: data.encodedJSON))
    }

    /// Delivers events until the task is cancelled.
    package func run() async {
        for await entry in queue.stream {
            var writer = WireWriter()
            entry.write(to: &writer)
            while !Task.isCancelled, queries.gossip.snapshot.hasWebhook {
                if await post(writer.bytes) { break }
                let pause = queries.gossip.eventLoop.scheduleTask(in: Self.retryInterval) {}
                try? await pause.futureResult.get()
            }
        }
    }

    /// Returns false if the event must be sent again.
    private func post(_ event: [UInt8]) async -> Bool {
        for replica in queries.gossip.snapshot.presentReplicas
        where replica.metadata.deliversResults {
            do throws(AdminRefusal) {
                _ = try await queries.ask(replica, PostEvent(bytes: event))
                return true
            } catch {
                if error.code != .unavailable { return true }
            }
        }
        return false
    }
}
