internal import Core

/// What the schedules of a policy file select in one minute, and in the time that a start takes after it.
struct Outlook: Sendable {
    struct Change: Sendable {
        let step: Plan.Step
        let at: Moment
    }

    /// The policy that is active, and the chain links that led to it.
    let step: Plan.Step
    let links: [String]
    /// The other policies that become active within the lead time.
    private(set) var changes: [Change] = []
    /// The players of the largest crowd from now until the end of the lead time.
    let crowd: Double?
    private let minute: Int64

    /// Limits the search for the next links.
    private static let leadMinutesMax: Int64 = 120

    init(_ plan: Plan, at now: Moment) {
        minute = Self.minute(of: now)
        let leadMinutes = Self.leadMinutes(plan.policy)
        (step, links) = plan.route(at: now)
        crowd = plan.policy.crowd(from: now, within: .seconds(leadMinutes * 60))
        guard !links.isEmpty else { return }
        var seen: Set = [links]
        for later in minute + 1...minute + leadMinutes {
            let moment = Moment(seconds: later * 60)
            let route = plan.route(at: moment)
            if seen.insert(route.links).inserted {
                changes.append(Change(step: route.step, at: moment))
            }
        }
    }

    /// Schedules change only at full minutes.
    func isCurrent(at now: Moment) -> Bool { minute == Self.minute(of: now) }

    private static func minute(of moment: Moment) -> Int64 {
        floorDivide(moment.milliseconds, 60_000)
    }

    /// The longest start, and a minute. A measured start time would shrink with the first launches for a crowd, and
    /// their servers would be given back before it comes.
    private static func leadMinutes(_ policy: ScalingPolicy) -> Int64 {
        let start = policy.capacity.startTime ?? policy.guards.failed.readyWithin
        return min(Int64((start.inSeconds / 60).rounded(.up)) + 1, leadMinutesMax)
    }
}
