internal import Core
internal import Provisioners

/// Remembers failed servers that the scaler launched and that the provisioner no longer has.
///
/// Their failure stays an alarm for a while, so that an operator sees it. Then the scaler removes
/// them from the cluster, since it never launches a server of the same name again.
struct FailedServers: Equatable, Sendable {
    private var seenSince: [String: Moment] = [:]

    /// A server that remains a failed member is removed again later.
    mutating func forgetDue(_ roster: Roster, _ context: inout ScalerContext) {
        let before = seenSince
        let now = context.now
        seenSince = [:]
        for name in roster.unmanaged.filter({ $0.state == .failed }).map(\.name).sorted()
        where InstanceID(name).serial(prefix: context.settings.namePrefix) != nil {
            let since = before[name] ?? now
            let isDue = now - since >= ScalerLimits.failureShownFor
            seenSince[name] = isDue ? now : since
            if isDue { context.effects.append(.forget(node: name)) }
        }
    }

    mutating func mapTimes(_ map: (Moment) -> Moment) { seenSince = seenSince.mapValues(map) }
}
