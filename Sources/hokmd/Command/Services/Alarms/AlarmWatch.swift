import Admin
import Gossip
import Link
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

        var all: [Alarm] { ofCluster + ofNode + elsewhere }
    }

    private struct Trackers {
        var ofCluster = AlarmTracker()
        var ofNode = AlarmTracker()
        var elsewhere = AlarmTracker()
    }

    private let node: LocalNode
    private let gossip: GossipService
    private let founders: Int
    private let trackers = Mutex(Trackers())

    /// - Parameter founders: how many nodes found the cluster together; 0 if this node only joins
    ///   one.
    init(node: LocalNode, gossip: GossipService, founders: Int) {
        self.node = node
        self.gossip = gossip
        self.founders = founders
    }

    /// Updates the alarms.
    ///
    /// - Parameter totals: the metrics of this node's rooms; nil if it hosts none.
    func update(_ totals: RoomsTotals?) -> Alarms {
        let snapshot = gossip.snapshot
        let members = snapshot.present.filter { !snapshot.isOfOtherCluster($0) }
        let cluster = ClusterCauses(
            snapshot: snapshot, load: ClusterLoad(of: members, on: node.reports),
            scaler: ScalerPresence(snapshot: snapshot, acting: acting(among: members)),
            founders: founders
        ).all
        var own = node.causes
        if let unlinked = UnlinkedServer(snapshot, totals) {
            own.append(.init(.unlinked, unlinked.reason))
        }
        let (others, uptime) = (causesElsewhere(snapshot), node.uptime)
        return trackers.withLock { [own] trackers in
            Alarms(
                ofCluster: trackers.ofCluster.update(cluster, uptime: uptime),
                ofNode: trackers.ofNode.update(own, uptime: uptime),
                elsewhere: trackers.elsewhere.update(others, uptime: uptime))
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
