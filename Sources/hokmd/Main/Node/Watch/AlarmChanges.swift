import Monitoring

/// Decides which changes of alarms become events. Every node sees all alarms, so only the node
/// that sends the webhooks reports them.
struct AlarmChanges {
    /// The active alarms that this node or another one has reported.
    private var reported: [String: Alarm] = [:]

    /// A sender that has not reported an alarm in this time has been replaced.
    private static let takeoverTime = Duration.seconds(10)
    /// Their events would only add to the backlog.
    private static let skipped: Set<AlarmKind?> = [.webhookFailing, .webhookWithoutSender]

    mutating func update(_ alarms: ActiveAlarms, isSender: Bool)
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
