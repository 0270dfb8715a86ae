internal import Gossip
internal import Link

extension ClusterState {
    init(_ snapshot: ClusterSnapshot, reports: ReportStore) {
        self.init(
            own: snapshot.own, members: snapshot.members, view: snapshot.view,
            seesMajority: snapshot.seesMajority, isIsolated: snapshot.isIsolated,
            isLeaving: snapshot.isLeaving, isOfOtherCluster: snapshot.isOfOtherCluster,
            latestLoad: { reports.load(of: $0) }, recentLoad: { reports.load(of: $0, within: $1) })
    }
}
