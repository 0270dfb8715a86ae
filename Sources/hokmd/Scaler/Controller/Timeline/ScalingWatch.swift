internal import Core
internal import Policy
internal import Provisioners

/// Records the results of scalings, failed launches and rollbacks from the active scaler's roster.
///
/// It compares numbers of servers with the target of each scaling. So it also completes the
/// scalings that another scaler began.
struct ScalingWatch: Sendable {
    private var launchesFailed = 0
    private var rollBacks = 0
    private var draining: Set<InstanceID> = []

    /// The prefix of the ids of failed launches.
    static let launchFailure = "launch:"

    mutating func observe(_ machine: ScalerMachine, in timeline: inout Timeline) {
        let leaving = machine.roster.instances.filter {
            $0.phase == .draining && !$0.leavesByItself
        }
        var newlyDraining = leaving.map(\.id).filter { !draining.contains($0) }
        let failures = launchesFailed..<machine.context.counters[.launchesFailed]
        draining = Set(leaving.map(\.id))
        launchesFailed = failures.upperBound
        guard machine.isActing else { return }
        let reason = machine.roster.backoff.reason ?? "bad version"
        for number in failures {
            timeline.add(
                TimelineEvent(
                    id: "\(Self.launchFailure)\(machine.now.milliseconds):\(number)",
                    at: machine.now, kind: .failure, text: "A launch failed: \(reason)"))
        }
        recordRollBack(of: machine, in: &timeline)
        // The decision is read here and not from the log, where it appears only after the state
        // was saved. By then its servers are already draining.
        if let decision = machine.planner.decisions.latest, timeline.event(of: decision) == nil,
            let event = TimelineEvent(decision)
        {
            timeline.add(event)
        }
        for var event in timeline.scalingsUnderWay.reversed() {
            guard var change = event.change else { continue }
            if change.state == .draining, !newlyDraining.isEmpty {
                change.roomsMoved = newlyDraining.reduce(change.roomsMoved ?? 0) {
                    $0 + (machine.roster.members[$1.name]?.rooms ?? 0)
                }
                newlyDraining = []
            }
            change.state = Self.state(of: change, machine, hasFailure: !failures.isEmpty)
            if change.state == .failed { change.failure = Instance.bounded(reason) }
            if !change.isUnderWay { change.seconds = max(machine.now - event.at, .zero).inSeconds }
            event.change = change
            timeline.add(event)
        }
    }

    private mutating func recordRollBack(of machine: ScalerMachine, in timeline: inout Timeline) {
        guard rollBacks < machine.context.counters[.rollBacks] else { return }
        rollBacks = machine.context.counters[.rollBacks]
        guard let bad = machine.roster.versions.recentRollBacks(at: machine.now).last else {
            return
        }
        let text = "\(bad.version) was rolled back: \(bad.reason)"
        timeline.add(TimelineEvent(.deploy, text, at: machine.now))
    }

    private static func state(
        of change: ScalingChange, _ machine: ScalerMachine, hasFailure: Bool
    ) -> ScalingChange.State {
        guard let target = machine.engine.state.target else { return .superseded }
        if change.state == .starting {
            if machine.servers.ready >= change.to { return .ready }
            if hasFailure { return .failed }
            return max(target, machine.servers.planned) < change.to ? .superseded : .starting
        }
        let leaving = machine.roster.instances.count {
            $0.phase == .draining || $0.phase == .stopping
        }
        if machine.servers.planned + leaving <= change.to { return .gone }
        guard target > change.to, leaving == 0 else { return .draining }
        return change.roomsMoved == nil ? .superseded : .gone
    }
}
