internal import Calls
internal import Core
internal import Gossip
internal import Link
internal import Logging
internal import Monitoring
internal import NIOCore
internal import NIOPosix
internal import Policy

/// Feeds a scaler's `ClusterRecords`, saves them, and starts the policy comparisons. Must be used on
/// the scaler's event loop only.
final class ScalerRecorder {
    private(set) var records: ClusterRecords
    private(set) var comparisons = ComparisonSchedule()
    let thread = ComparisonThread()
    private let store: RecordStore?
    private let reports: ReportStore
    private let loop: any EventLoop
    private let disk: NIOThreadPool
    private let log: Logger

    init(
        _ records: ClusterRecords, store: RecordStore?, reports: ReportStore, loop: any EventLoop,
        disk: NIOThreadPool, log: Logger
    ) {
        self.records = records
        self.store = store
        self.reports = reports
        self.loop = loop
        self.disk = disk
        self.log = log
    }

    /// Called with each event of the scaler before the machine handles it.
    func willHandle(_ event: ScalerNode.Event) {
        guard case .sharedState(let message) = event else { return }
        for event in ScalerState.events(in: message.bytes) { records.timeline.add(event) }
    }

    /// Called after each step of the machine.
    func observe(_ machine: ScalerMachine) {
        records.earliest = .earliest
        save(records.observe(machine))
        let history = records.history.demand
        let isDue = comparisons.begin(
            at: machine.now, recordedMinutes: history.minutes.count,
            hasCriticalAlarm: reports.hasCriticalAlarm || machine.cluster?.seesMajority != true)
        guard isDue else { return }
        let bound = NIOLoopBound(self, eventLoop: loop)
        thread.compare(
            machine.policy, history: history, startTime: machine.planner.startTime, at: machine.now
        ) { result in bound.eventLoop.execute { bound.value.finish(result) } }
    }

    private func finish(_ result: PolicyComparison) {
        comparisons.finish(result)
        log.info(
            "policies compared",
            metadata: ["policies": "\(result.rows.count)", "seconds": "\(result.took.inSeconds)"])
    }

    /// - Parameter node: the scaler whose file decides.
    func policyChanged(in machine: ScalerMachine, by node: String) {
        comparisons.policyChanged()
        guard machine.isActing else { return }
        let text = "The policy file changed on \(node): it selects \(machine.policy.active)"
        records.timeline.add(TimelineEvent(.operator, text, at: machine.now))
    }

    func record(_ rollout: RolloutStatus, at now: Moment) {
        if let event = TimelineEvent(rollout, at: now) { records.timeline.add(event) }
    }

    /// Records failures and versions from gossip, which also covers nodes that send no events.
    func record(_ update: ClusterUpdate, at now: Moment) {
        let snapshot = update.snapshot
        for case .member(let member, let was) in update.events
        where !snapshot.isOfOtherCluster(member) {
            // To an isolated node, all others seem to fail.
            if snapshot.hasFailed(member), was?.isPresent == true, !snapshot.isIsolated {
                let rooms = reports.load(of: member.id)?.rooms
                records.timeline.add(TimelineEvent(failed: member.name, rooms: rooms, at: now))
            }
            if member.status.isPresent, member.modes.contains(.scaler) {
                records.timeline.shareLatest(at: now)
            }
        }
        let nodes = snapshot.members.filter {
            $0.status.isPresent && !$0.version.isEmpty && !snapshot.isOfOtherCluster($0)
        }.map { DeployWatch.Node(name: $0.name, version: $0.version, mode: Int($0.modes.rawValue)) }
        // A copy, because two parts of a class property must not be changed at once.
        var deploys = records.deploys
        deploys.observe(nodes, at: now, in: &records.timeline)
        records.deploys = deploys
    }

    func record(_ events: [NodeEvent], at now: Moment) {
        for event in events {
            let rooms = reports.load(of: NodeID(name: event.node))?.rooms
            records.receive(event, rooms: rooms, at: now)
        }
    }

    func record(_ sample: ClusterSample, at now: Moment) { save(records.add(sample, at: now)) }

    /// Saves the minute that a jump of the clock has ended.
    func endMinute(at time: Moment) { save(records.finish(at: time)) }

    func restore(_ metrics: MetricHistory) { records.history = metrics }

    /// Saves the present minute. The result completes when all writes have ended.
    func stop() -> EventLoopFuture<Void> {
        thread.stop()
        endMinute(at: .now)
        return disk.runIfActive(eventLoop: loop) {}
    }

    private func save(_ writes: [ClusterRecords.Write]) {
        guard let store else { return }
        for write in writes {
            disk.runIfActive(eventLoop: loop) { try store.perform(write) }.whenFailure { [log] in
                log.error("history not saved", metadata: ["reason": "\($0)"])
            }
        }
    }
}
