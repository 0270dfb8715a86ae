/// Decides which zone each server has in a view, so that a room's copies are on different machines
/// (docs/decisions/rooms.md#copies).
///
/// `Rendezvous` puts a room's successor outside the owner's zone. For the servers of each region:
///
/// | the serving servers are | their zones in the view |
/// |---|---|
/// | on one machine | as configured |
/// | in several zones, and no machine is in two | as configured |
/// | in several groups of zones that share no machine | one for each group |
/// | otherwise | one for each machine |
struct CopyZones {
    let evidence: Evidence

    func assign(to servers: inout [View.Server]) {
        // A server that gossip does not know is either removed or known within seconds.
        let announced = servers.compactMap { server in
            evidence.member(server.id).flatMap {
                $0.incarnation.instance == server.instance ? $0.metadata : nil
            }
        }
        guard announced.count == servers.count else { return }
        for region in Dictionary(grouping: servers.indices, by: { announced[$0].region }).values {
            let labels = labels(of: region.map { servers[$0] }, region.map { announced[$0] })
            for (index, label) in zip(region, labels) { servers[index].zone = label }
        }
    }

    private func labels(of servers: [View.Server], _ announced: [Metadata]) -> [String] {
        let zones = announced.map(\.zone)
        let machines = announced.map(\.machine)
        let serving = servers.indices.filter { servers[$0].state == .serving }
        let holders = serving.isEmpty ? Array(servers.indices) : serving
        func count(_ names: [String]) -> Int { Set(holders.map { names[$0] }).count }
        guard count(machines) > 1 else { return zones }
        let names = announced.map(\.location.zone)
        let groups = Self.merge(names, sharing: machines)
        guard count(groups) > 1 else { return Self.numbered(machines, announced) ?? zones }
        return groups == names ? zones : Self.numbered(groups, announced) ?? zones
    }

    /// Gives all zones that share a machine the name of one of them.
    private static func merge(_ zones: [String], sharing machines: [String]) -> [String] {
        var groups = zones
        var firstServer: [String: Int] = [:]
        for (index, machine) in machines.enumerated() {
            let first = firstServer[machine] ?? index
            firstServer[machine] = first
            let kept = groups[first]
            let merged = groups[index]
            if kept != merged { groups = groups.map { $0 == merged ? kept : $0 } }
        }
        return groups
    }

    /// Labels with a number for each name. No configured zone begins with `#`. Returns nil if the
    /// region's name leaves no room for the number.
    private static func numbered(_ names: [String], _ announced: [Metadata]) -> [String]? {
        var numbers: [String: Int] = [:]
        let labels = zip(names, announced.map(\.location)).map { name, location in
            let number = numbers[name] ?? numbers.count
            numbers[name] = number
            return NodeLocation(
                region: location.region, zone: "#" + String(number, radix: 36),
                copies: location.copies
            ).label
        }
        return labels.allSatisfy { $0.utf8.count <= GossipLimits.zoneBytesMax } ? labels : nil
    }
}
