package import Gossip
package import Link

extension ClusterState {
    /// A server's load report is ignored when it is older than this. Servers send one a second.
    package static let loadAgeMax = Duration.seconds(5)

    /// Creates the scaler's view of the cluster from what its node knows.
    ///
    /// A node that is leaving or isolated is treated as one that sees no majority: its scaler must
    /// not act.
    package init(_ snapshot: ClusterSnapshot, loads: LoadBoard) {
        let own = Scaler(id: snapshot.own.id, name: snapshot.own.name)
        let isGoing = snapshot.isLeaving || snapshot.own.state == .draining
        let scalers = snapshot.present.filter { member in
            member.modes.contains(.scaler) && member.state != .draining && !snapshot.isApart(member)
        }
        self.init(
            own: own, seesMajority: snapshot.seesMajority && !snapshot.isIsolated && !isGoing,
            scalers: scalers.map { Scaler(id: $0.id, name: $0.name) },
            servers: snapshot.members.filter { member in
                member.modes.contains(.server) && !snapshot.isApart(member)
            }.map { Server($0, snapshot.view, loads) },
            missing: snapshot.missing)
    }
}

extension ClusterState.Server {
    fileprivate init(_ member: ClusterMember, _ view: View?, _ loads: LoadBoard) {
        self.init(
            name: member.name, version: member.version, status: member.status,
            isDraining: member.state == .draining, instance: member.instance,
            named: view?.server(member.id),
            rooms: loads.load(of: member.id, within: ClusterState.loadAgeMax)?.rooms)
        isCombined = member.modes != .server
        share = loads[member.id].map { Double($0.capacity) * Double($0.weight) }
    }

    /// Determines a server's state from gossip and from the view.
    package init(
        name: String, version: String, status: MemberStatus, isDraining: Bool, instance: UInt64,
        named: View.Server?, rooms: Int?
    ) {
        let isThisLife = named.map { $0.instance == instance } ?? false
        let state: State =
            switch status {
            case .left: .left
            case .failed: .failed
            case .alive, .suspect:
                if isDraining || named?.state == .draining {
                    .draining
                } else if let named, isThisLife {
                    named.state == .serving ? .ready : .warming
                } else {
                    .joining
                }
            }
        // Views contain a draining server until it has left. If it reports that it runs no room, it
        // may be ended, since it gets no new ones.
        let isEmptied = named?.state == .draining && rooms == 0
        self.init(
            name: name, version: version, state: state,
            isInView: named != nil && !isEmptied, rooms: rooms)
    }
}
