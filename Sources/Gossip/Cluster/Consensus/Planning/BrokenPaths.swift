package import Core

/// Decides from the members' broken links which servers a view must leave out, so that the rest
/// can run all rooms (docs/decisions/membership.md#broken-paths).
///
/// All servers of a view need links to each other, and every balancer needs one to each of them.
/// A listed server is never removed in favour of one that is not listed, which has no copies. So
/// the result for the next view is the same again, and views do not flap.
package struct BrokenPaths {
    /// Balancers that reach too few servers, and new ones that lack any. Their broken links remove no server.
    package private(set) var cutOffBalancers: Set<NodeID> = []
    package private(set) var excludedServers: Set<NodeID> = []

    private struct Server {
        let id: NodeID
        /// Nil unless the view lists this instance.
        let listed: View.Server.State?
        let isSuspect: Bool
        let isDraining: Bool
        /// The servers with a broken link to or from this one.
        var conflicts: Set<NodeID> = []
        /// How many nodes can't link to this server.
        var unreachedBy = 0
        var isUnreachedByPlayers = false

        /// The lowest rank stays. Of two servers that are equal otherwise, the one with the closed
        /// port goes.
        var rank: (Int, Int, Int, Int, NodeID) {
            (listed == .serving ? 0 : 1, conflicts.count, isSuspect ? 1 : 0, unreachedBy, id)
        }
    }

    /// - Parameter members: the present members that take part in the view's cluster.
    package init(among members: [some MemberRecord], in view: View) {
        guard members.contains(where: { !$0.metadata.brokenLinks.isEmpty }) else { return }
        var servers: [NodeID: Server] = [:]
        for member in members where member.metadata.modes.contains(.server) {
            let entry = view.server(member.id)
            let listed = entry?.instance == member.incarnation.instance ? entry?.state : nil
            // A joining server waits until it is linked, and gives no reason to change the view.
            guard listed != nil || member.metadata.state != .joining else { continue }
            servers[member.id] = Server(
                id: member.id, listed: listed, isSuspect: member.status == .suspect,
                isDraining: member.metadata.state == .draining)
        }
        cutOffBalancers = Self.cutOff(members, from: Set(servers.keys))
        for member in members {
            let hasPlayers = Self.hasPlayers(member) && !cutOffBalancers.contains(member.id)
            for link in member.metadata.brokenLinks where servers[link.server] != nil {
                servers[link.server]?.unreachedBy += 1
                if hasPlayers { servers[link.server]?.isUnreachedByPlayers = true }
                guard servers[member.id] != nil else { continue }
                servers[member.id]?.conflicts.insert(link.server)
                servers[link.server]?.conflicts.insert(member.id)
            }
        }
        let ranked = servers.values.sorted { $0.rank < $1.rank }
        // A suspect is probably dead. Gossip decides that, and scalers then replace it at once.
        let candidates = ranked.filter { $0.listed == nil || !$0.isSuspect }
        excludedServers = Set(candidates.map(\.id)).subtracting(Self.staying(of: ranked))
    }

    /// The balancers that a new server must be linked to before it takes rooms.
    package static func awaitedBalancers(among members: [some MemberRecord], in view: View)
        -> Set<NodeID>
    {
        let cutOffBalancers = BrokenPaths(among: members, in: view).cutOffBalancers
        let awaited = members.filter {
            $0.metadata.modes.contains(.balancer) && $0.metadata.state == .ready
                && $0.metadata.canLink && !cutOffBalancers.contains($0.id)
        }
        return Set(awaited.map(\.id))
    }

    private static func hasPlayers(_ member: some MemberRecord) -> Bool {
        member.metadata.state != .draining && member.metadata.facesPlayers
    }

    /// The balancers that reach less than half of the servers. If that applies to all, the servers
    /// are at fault, and only a balancer that reaches none is cut off.
    private static func cutOff(_ members: [some MemberRecord], from servers: Set<NodeID>)
        -> Set<NodeID>
    {
        guard !servers.isEmpty else { return [] }
        let balancers = members.filter { hasPlayers($0) }.map { member in
            let unreached = member.metadata.brokenLinks.count { servers.contains($0.server) }
            // A full list stands for a longer one.
            let reached = unreached >= BrokenLink.announcedMax ? 0 : servers.count - unreached
            return (id: member.id, reached: reached, isNew: member.metadata.state == .joining)
        }
        let serving = balancers.filter { !$0.isNew }
        // New balancers count only while players have no other.
        let counted = serving.isEmpty ? balancers : serving
        let needed = counted.contains { 2 * $0.reached >= servers.count } ? servers.count : 1
        let cutOff = balancers.filter {
            $0.isNew && !serving.isEmpty ? $0.reached < servers.count : 2 * $0.reached < needed
        }
        return Set(cutOff.map(\.id))
    }

    private static func staying(of ranked: [Server]) -> Set<NodeID> {
        let listed = ranked.filter { $0.listed != nil }
        // If less than a third would remain, the whole network or all machines are in trouble. The
        // few remaining servers could not carry the load.
        var choices = [linked(listed.filter { !$0.isUnreachedByPlayers }), linked(listed)]
        // A server that some players can't reach is better than none at all.
        let lasting = Set(ranked.filter { !$0.isDraining }.map(\.id))
        if choices[0].isDisjoint(with: lasting), !choices[1].isDisjoint(with: lasting) {
            choices.removeFirst()
        }
        let kept = choices.first { 3 * $0.count >= listed.count } ?? Set(listed.map(\.id))
        let others = ranked.filter { $0.listed == nil }
        let all = linked(others.filter { !$0.isUnreachedByPlayers }, beside: kept)
        guard all.isDisjoint(with: lasting) else { return all }
        return linked(others.filter { !$0.isDraining }, beside: kept)
    }

    /// Adds each server, in order, that has links to all that were added before.
    private static func linked(_ servers: [Server], beside others: Set<NodeID> = []) -> Set<NodeID>
    {
        var group = others
        for server in servers where server.conflicts.isDisjoint(with: group) {
            group.insert(server.id)
        }
        return group
    }
}

// A new node stays joining while its readiness would remove a server.
extension Metadata {
    /// Whether the node has a player port, and reports a broken link to a server of the view.
    package func reportsServer(of view: View) -> Bool {
        facesPlayers && brokenLinks.contains { view.server($0.server) != nil }
    }

    /// Whether a balancer without rooms that has links to these servers may become ready.
    package func isLinkedBalancer(in view: View, reaching servers: Set<NodeID>) -> Bool {
        state == .joining && !modes.contains(.server) && !reportsServer(of: view)
            && view.servers.allSatisfy { $0.state != .serving || servers.contains($0.id) }
    }
}
