import Calls
import Core
import Gossip
import Synchronization

/// Carries out `hokmd drain`, and explains a refusal to the operator.
final class DrainAction: Sendable {
    private let drains = Mutex(DrainRequests())

    /// Drains all of the servers, or none if one of them is refused.
    func drain(_ ids: [NodeID], in gossip: GossipService) throws(AdminRefusal) -> String {
        let snapshot = gossip.snapshot
        let servers = try ids.map { id throws(AdminRefusal) in
            let name = snapshot.name(of: id)
            guard let member = snapshot[id], member.status.isPresent else {
                throw AdminRefusal(.conflict, "\(name) is \(snapshot[id]?.status ?? .failed)")
            }
            guard member.modes.contains(.server) || member.modes.contains(.balancer) else {
                throw AdminRefusal(
                    .unsupported, "\(name) has neither rooms nor players: stop it with SIGTERM")
            }
            return member
        }
        try drains.withLock { drains throws(AdminRefusal) in
            var requests = drains
            for server in servers { try request(server, in: snapshot, to: &requests) }
            drains = requests
        }
        for server in servers { gossip.drain(server.id) }
        return servers.map {
            $0.modes.contains(.server)
                ? "\($0.name) drains; its rooms go to other servers"
                : "\($0.name) drains; its players go to other balancers"
        }.joined(separator: "; ")
    }

    private func request(
        _ server: ClusterMember, in snapshot: ClusterSnapshot, to requests: inout DrainRequests
    ) throws(AdminRefusal) {
        switch requests.request(server, in: snapshot, now: .now) {
        case .accepted: break
        case .noMajority:
            throw AdminRefusal(
                .unavailable, "too few voters are reachable: no room can move before they are back")
        case .noOtherServer:
            throw AdminRefusal(
                .conflict,
                "\(server.name) is the only server that stays, so its rooms have nowhere to go; "
                    + "SIGTERM stops it")
        case .noOtherBalancer:
            throw AdminRefusal(
                .conflict,
                "\(server.name) is the only balancer that stays, so its players have nowhere to go; "
                    + "SIGTERM stops it")
        }
    }
}
