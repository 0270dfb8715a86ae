import Admin
internal import Core
import Delivery
import Gossip
import Link
import Platform
import Rooms
import Scaler
import Synchronization

/// Determines the alarms of this node and of the whole cluster, and how long each has lasted.
///
/// `update` is called every second, even without a request from an operator, so that the durations
/// are right.
final class AlarmWatch: Sendable {
    /// The active alarms.
    struct Alarms {
        /// Alarms about the cluster, which each node detects itself.
        var ofCluster: [Alarm]
        /// Alarms about this node, which it must report to the others.
        var ofNode: [Alarm]
        /// Alarms that other nodes reported about themselves.
        var elsewhere: [Alarm]
        var lastEnded: EndedAlarm?

        /// The most severe alarms come first.
        var all: [Alarm] {
            let all = ofCluster + ofNode + elsewhere
            return Alarm.Severity.allCases.reversed().flatMap { severity in
                all.filter { $0.severity == severity }
            }
        }
    }

    private struct Trackers {
        var ofCluster = AlarmTracker()
        var ofNode = AlarmTracker()
        var elsewhere = AlarmTracker()
        var changes = AlarmChanges()
        var previous = Alarms(ofCluster: [], ofNode: [], elsewhere: [])
    }

    private let node: LocalNode
    private let gossip: GossipService
    private let founders: Int
    private let storesRooms: Bool
    private let hasWebhookURL: Bool
    private let trackers = Mutex(Trackers())
    private let hadBalancer = Atomic(false)
    private let replaced = Mutex<Set<NodeID>>([])

    /// Every node starts without a cluster. An alarm that ends this early is not kept as the last.
    private static let startTime = Duration.seconds(5)

    /// - Parameters:
    ///   - founders: how many nodes found the cluster together; 0 if this node only joins one.
    ///   - storesRooms: false with `durability: off`.
    init(
        node: LocalNode, gossip: GossipService, founders: Int, storesRooms: Bool = true,
        hasWebhookURL: Bool = false
    ) {
        (self.storesRooms, self.hasWebhookURL) = (storesRooms, hasWebhookURL)
        self.node = node
        self.gossip = gossip
        self.founders = founders
    }

    /// Updates the alarms.
    ///
    /// - Parameter totals: the metrics of this node's rooms; nil if it runs none.
    func update(_ totals: RoomsTotals?) -> Alarms {
        let snapshot = gossip.snapshot
        let members = snapshot.participants
        let (reading, now) = (ClusterReading(snapshot, node.reports), SystemClock.nanoseconds)
        if snapshot.members.contains(where: { $0.modes.contains(.balancer) }) {
            hadBalancer.store(true, ordering: .relaxed)
        }
        var cluster = ClusterCauses(
            snapshot: snapshot, load: reading.load,
            scaler: ScalerPresence(snapshot: snapshot, acting: acting(among: members)),
            founders: founders, replaced: replacedServers(snapshot, reading),
            hasStore: reading.figures.contains { $0.store != nil },
            hadBalancer: hadBalancer.load(ordering: .relaxed)
        ).all
        let digests = reading.statuses.map { ($0.member.name, $0.status.figures?.settings ?? []) }
        if let cause = SharedSettings.disagreement(among: digests) { cluster.append(cause) }
        let spread = ServerSpread(snapshot: snapshot) { id in
            reading.statuses.first { $0.member.id == id }?.status.figures?.machine
        }
        if let cause = spread.cause { cluster.append(cause) }
        let activity = node.history.withLock { $0.activity }
        let service = ServiceCauses(
            resumes: activity.resumes, lastMinute: activity.lastMinute, slowest: reading.slowest,
            override: reading.scaling?.override, now: now / 1_000_000
        ).all
        var own = node.causes(slowDisk: snapshot.slowDisk)
        if let broken = totals?.brokenRoomCause(on: node.name) { own.append(broken) }
        let store = StoreCauses(
            snapshot: snapshot, status: node.store?.status, hasDatabase: node.storeURL != nil)
        let database = node.store.map { DatabaseCauses(name: node.name, meter: $0.meter).all } ?? []
        if let cause = store.ofCluster { cluster.append(cause) }
        let stalled = store.ofNode.map { [$0] } ?? []
        if let cause = ImportReport(snapshot, node)?.cause { cluster.append(cause) }
        let expectsStore = storesRooms && snapshot.view?.awaitsImport != true
        let storage = StorageCauses(snapshot: snapshot, rooms: expectsStore ? totals?.storage : nil)
        let stored = node.store?.meter.totals
        let results = ResultCauses(
            name: node.name, store: stored, waitedFor: totals?.storage.resultsWaitedFor ?? 0)
        // Gossip and the store may find the same fault of the disk.
        for cause in database + stalled + storage.all + results.all
        where !own.contains(where: { $0.alarm.name == cause.alarm.name }) {
            own.append(cause)
        }
        let senders = snapshot.presentReplicas.filter(\.metadata.deliversResults).map(\.name)
        if hasWebhookURL || snapshot.hasWebhook, snapshot.view?.store != nil, senders.isEmpty,
            store.ofCluster == nil
        {
            // Gossip tells the other nodes only of a webhook-url on a node with a disk.
            if snapshot.hasWebhook {
                cluster.append(ResultCauses.withoutSender)
            } else {
                own.append(ResultCauses.withoutSender)
            }
        }
        let links = BrokenLinkCauses(snapshot)
        if links.reason(of: snapshot.own.id) == nil, let unlinked = UnlinkedServer(snapshot, totals)
        {
            own.append(.init(.unlinked, unlinked.reason))
        }
        for index in own.indices { own[index].alarm.node = node.name }
        // Without another sender, the events wait for this node's disk. A node that stops loses
        // sight of the cluster.
        let isSender =
            (stored?.isSender == true || (stored?.failure != nil && senders == [node.name]))
            && snapshot.own.state != .draining
        let others = causesElsewhere(snapshot)
        let alarms = trackers.withLock { [own, cluster] trackers in
            let (uptime, previous) = (node.uptime, trackers.previous)
            var alarms = Alarms(
                ofCluster: trackers.ofCluster.update(cluster + links.all + service, uptime: uptime),
                ofNode: trackers.ofNode.update(own, uptime: uptime),
                elsewhere: trackers.elsewhere.update(others, uptime: uptime))
            if uptime > Self.startTime {
                alarms.lastEnded =
                    EndedAlarm(before: previous.all, after: alarms.all, now: now)
                    ?? previous.lastEnded
            }
            trackers.previous = alarms
            for (alarm, isRaised) in trackers.changes.update(alarms, isSender: isSender) {
                node.siteEvents.add(alarm, isRaised: isRaised)
            }
            return alarms
        }
        node.reports.hasCriticalAlarm = alarms.all.first?.severity == .critical
        return alarms
    }

    /// A launched server that failed is replaced once as many servers are ready as the policy
    /// needs. It stays so when the policy needs more later.
    private func replacedServers(
        _ snapshot: ClusterSnapshot, _ reading: ClusterReading
    ) -> Set<NodeID> {
        let failed = Set(
            snapshot.members.filter { $0.status == .failed && $0.isLaunched }.map(\.id))
        let hasEnough = reading.scaling.map { reading.readyServers >= max(1, $0.wanted) } ?? false
        return replaced.withLock { replaced in
            replaced = hasEnough ? failed : replaced.intersection(failed)
            return replaced
        }
    }

    private func acting(among members: [ClusterMember]) -> String? {
        if node.scaler?.status?.report.isActing == true { return node.name }
        return members.first {
            $0.name != node.name && node.reports.status(of: $0.id)?.scaler != nil
        }?.name
    }

    private func causesElsewhere(_ snapshot: ClusterSnapshot) -> [AlarmTracker.Cause] {
        snapshot.present.filter { $0.name != node.name }.flatMap { member in
            (node.reports.status(of: member.id)?.alarms ?? []).map { alarm in
                AlarmTracker.Cause(
                    Alarm(
                        alarm.name, alarm.isCritical ? .critical : .warning, alarm.text,
                        ageSeconds: alarm.ageSeconds), on: member.name)
            }
        }
    }
}
