internal import Gossip
internal import Link

extension ClusterState {
    init(_ snapshot: ClusterSnapshot, loads: LoadBoard) {
        self.init(
            own: snapshot.own, members: snapshot.members, view: snapshot.view,
            seesMajority: snapshot.seesMajority, isIsolated: snapshot.isIsolated,
            isLeaving: snapshot.isLeaving, isOfOtherCluster: snapshot.isApart,
            latestLoad: { loads[$0] }, recentLoad: { loads.load(of: $0, within: $1) })
    }
}
