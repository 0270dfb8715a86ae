internal import Core
internal import Gossip

/// The drains that operators requested on this node within the last seconds. Until gossip reports that a server is
/// draining, the other nodes still count on it. This list prevents several quick commands from draining all
/// servers, or all balancers.
struct DrainRequests {
    enum Answer: Equatable {
        case accepted
        /// No room can move, because too few voters are reachable to agree on a new view.
        case noMajority
        /// No other server remains to take over the rooms.
        case noOtherServer
        case noOtherBalancer
    }

    private struct Request {
        var instance: UInt64
        var time: ContinuousClock.Instant
    }

    private var requests: [NodeID: Request] = [:]

    /// How long a request counts. This is far longer than gossip needs: a server that has not reported its drain by
    /// then did not receive the request.
    private static let noticeTimeMax = Duration.seconds(10)

    mutating func request(
        _ server: ClusterMember, in snapshot: ClusterSnapshot, now: ContinuousClock.Instant
    ) -> Answer {
        guard snapshot.seesMajority else { return .noMajority }
        requests = requests.filter { now - $0.value.time < Self.noticeTimeMax }
        let staying = snapshot.participants.filter {
            $0.id != server.id && $0.state != .draining && requests[$0.id]?.instance != $0.instance
        }
        if server.modes.contains(.server) {
            let hasOther = snapshot.view?.servers.contains { other in
                other.state == .serving
                    && staying.contains { $0.id == other.id && $0.instance == other.instance }
            }
            guard hasOther == true else { return .noOtherServer }
        } else if !staying.contains(where: \.takesPlayers) {
            return .noOtherBalancer
        }
        requests[server.id] = Request(instance: server.instance, time: now)
        return .accepted
    }
}

extension ClusterMember {
    /// Whether the players of another node can move to this one.
    package var takesPlayers: Bool { metadata.facesPlayers && state == .ready }
}
