import Gossip
import Monitoring
import Rooms

/// A server that is a member of the cluster but gets no rooms, because a link to another node is
/// missing.
struct UnlinkedServer {
    /// The explanation for operators.
    let reason: String

    /// - Parameter totals: the metrics of this node's rooms.
    /// - Returns: nil if the server gets rooms, or gets none for another reason.
    init?(_ snapshot: ClusterSnapshot, _ totals: RoomsTotals?) {
        guard snapshot.detachedReason != nil, snapshot.refusal == nil,
            snapshot.own.state != .draining, totals != nil
        else { return nil }
        if let broken = BrokenLinkCauses(snapshot).reason(of: snapshot.own.id) {
            reason = "not given any rooms: \(broken)"
            return
        }
        // A node that hangs announces no broken link.
        guard let missing = totals?.missingLinks.first else { return nil }
        let server = snapshot[missing.server]
        let name = snapshot.name(of: missing.server)
        guard !missing.isDialled else {
            let own = snapshot.own.linkAddress.map { " at \($0)" } ?? ""
            reason = "not given any rooms yet: \(name) can't reach this node's link port\(own)"
            return
        }
        let address = server?.linkAddress.map { " at \($0)" } ?? ""
        reason =
            "not given any rooms yet: no link to \(name)\(address), \(missing.reason ?? "being tried")"
    }
}
