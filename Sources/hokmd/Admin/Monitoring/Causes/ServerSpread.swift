package import Core
package import Gossip

/// Finds out whether one machine or zone has all servers, and so both copies of every room.
///
/// That is a warning only if the cluster has a node elsewhere. Otherwise it is the operator's choice.
package struct ServerSpread {
    let snapshot: ClusterSnapshot
    /// Returns a node's `ReportedMetrics.machine`, for nodes that announce no machine.
    let machine: (NodeID) -> UInt64?

    package init(snapshot: ClusterSnapshot, machine: @escaping (NodeID) -> UInt64?) {
        self.snapshot = snapshot
        self.machine = machine
    }

    package var cause: AlarmCause? {
        let nodes = snapshot.participants
        let servers = nodes.filter { snapshot.view?.server($0.id)?.state == .serving }
        // A single server has the alarm `rooms_unreplicated`.
        guard servers.count > 1, let first = servers.first else { return nil }
        let place: String
        let hasOther: Bool
        if servers.allSatisfy({ shareMachine($0, first) }) {
            place = "on one machine"
            hasOther = nodes.contains { !shareMachine($0, first) }
        } else if !first.zone.isEmpty, servers.allSatisfy({ $0.zone == first.zone }) {
            place = "in zone \(first.zone)"
            hasOther = nodes.contains { !["", first.region, first.zone].contains($0.zone) }
        } else {
            return nil
        }
        return .advising(
            hasOther ? .serversNotSpread : .singleLocation,
            "All \(servers.count) servers are \(place), so its failure stops every room.")
    }

    private func shareMachine(_ one: ClusterMember, _ other: ClusterMember) -> Bool {
        let names = [one, other].map(\.metadata.machine)
        if !names.contains("") { return names[0] == names[1] }
        if let first = machine(one.id), let second = machine(other.id) { return first == second }
        return (one.address.high, one.address.low) == (other.address.high, other.address.low)
            || one.address.isLoopback || other.address.isLoopback
    }
}
