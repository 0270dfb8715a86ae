internal import Core
internal import JSON
internal import Link
internal import Monitoring
internal import NIOCore
internal import Platform
internal import Scaler
internal import StoreMessages

/// Takes this node's events `scaling` and `alarm` to the store, and repeats each until it is stored.
/// The primary decides whether the site wants it.
final class SiteEvents: Sendable {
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
        bufferingPolicy: .bufferingNewest(QueryLimits.eventsMax))

    private static let retryInterval = TimeAmount.seconds(1)

    init(_ queries: NodeQueries) { self.queries = queries }

    func add(_ action: ScalerAction, _ outcome: ScalerAction.Outcome) {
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

    func add(_ alarm: Alarm, isRaised: Bool) {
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
    func run() async {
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
            switch try? await queries.send(
                .post(event), to: replica, within: QueryLimits.answerTimeMax)
            {
            case nil, .refused(.unavailable, _): continue
            case .json, .refused: return true
            }
        }
        return false
    }
}

/// Decides which changes of alarms become events. Every node sees all alarms, so only the node
/// that sends the webhooks reports them.
struct AlarmChanges {
    /// The active alarms that this node or another one has reported.
    private var reported: [String: Alarm] = [:]

    /// A sender that has not reported an alarm in this time has been replaced.
    private static let takeoverTime = Duration.seconds(10)
    /// Their events would only add to the backlog.
    private static let skipped: Set<AlarmKind?> = [.webhookFailing, .webhookWithoutSender]

    mutating func update(_ alarms: AlarmWatch.Alarms, isSender: Bool)
        -> [(alarm: Alarm, isRaised: Bool)]
    {
        // An alarm of the cluster stays the same when it concerns more nodes.
        let active =
            alarms.ofCluster.map { ($0.name, $0) }
            + (alarms.ofNode + alarms.elsewhere).map { ("\($0.name) \($0.node ?? "")", $0) }
        var changes: [(alarm: Alarm, isRaised: Bool)] = []
        for (key, alarm) in reported where !active.contains(where: { $0.0 == key }) {
            reported[key] = nil
            changes.append((alarm, false))
        }
        for (key, alarm) in active where reported[key] == nil {
            let kind = AlarmKind(rawValue: alarm.name)
            let age = .seconds(alarm.ageSeconds ?? 0) - (kind?.raisedAfter ?? .zero)
            guard !Self.skipped.contains(kind), isSender || age >= Self.takeoverTime else {
                continue
            }
            reported[key] = alarm
            changes.append((alarm, true))
        }
        return isSender ? changes : []
    }
}
