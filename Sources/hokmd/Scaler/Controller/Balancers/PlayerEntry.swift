internal import Core
internal import Policy
internal import Provisioners

/// Keeps the addresses of the ready balancers in the DNS, through the command of the section `dns`.
///
/// One call runs at a time, so an older list never overtakes a newer one. An empty list is never published:
/// resolvers would remember that the name does not exist.
struct PlayerEntry: Sendable {
    private(set) var plan: DNSPlan?
    /// What the DNS has, and since when; nil if that is unknown.
    private var published: (hosts: [String], at: Moment)?
    private var running: [String]?
    private var failure: (reason: String, count: Int, at: Moment)?
    /// Since when the DNS has lacked each withheld balancer.
    private var absentSince: [String: Moment] = [:]
    /// The ready balancers that have no public address.
    private var unreachable: [String] = []

    private static let retries = Backoff(from: .seconds(2), upTo: .seconds(30))
    /// The last call of a former scaler may have overtaken the first one of this scaler.
    private static let repeatInterval = Duration.seconds(300)

    /// The text of the alarm `scaler_dns_fails`, if it has a cause.
    var problem: String? {
        if let failure { return "The balancers' addresses are not published: \(failure.reason)." }
        guard !unreachable.isEmpty else { return nil }
        return
            "The DNS entry lacks \(unreachable.joined(separator: ", ")). "
            + "Give each a public address under dns.addresses."
    }

    mutating func use(_ policy: ScalingPolicy) {
        let new = policy.provisioner.dns.flatMap { try? DNSPlan($0) }
        if exchange(&plan, with: new) != new { forget() }
    }

    /// Drops what this scaler knows of the DNS, since another one may change it.
    mutating func forget() {
        published = nil
        failure = nil
        absentSince = [:]
        unreachable = []
    }

    /// Whether no resolver gives new players the address of this withheld balancer any longer.
    func isUnused(_ node: String, at now: Moment) -> Bool {
        guard let plan else { return true }
        return absentSince[node].map { now - $0 >= plan.timeToLive } ?? false
    }

    /// - Parameter withheld: the balancers that are to get no new players.
    mutating func update(
        _ balancers: [ClusterState.Server], withheld: Set<String>, _ listing: Listing?,
        _ context: inout ScalerContext
    ) {
        guard let plan else { return }
        let now = context.now
        let ready = balancers.filter { $0.state == .ready && !withheld.contains($0.name) }
            .map { (name: $0.name, addresses: addresses(of: $0, plan, listing)) }
        unreachable = ready.filter(\.addresses.isEmpty).map(\.name).sorted()
        let hosts = Set(ready.flatMap(\.addresses).map(\.host)).sorted()
        let isCurrent = published?.hosts == hosts
        absentSince = withheld.reduce(into: [:]) { times, node in
            times[node] = absentSince[node].map { min($0, now) } ?? (isCurrent ? now : nil)
        }
        guard !hosts.isEmpty, running == nil else { return }
        if let published, isCurrent, (.zero..<Self.repeatInterval).contains(now - published.at) {
            return
        }
        if let failure,
            (.zero..<Self.retries.wait(after: failure.count - 1)).contains(now - failure.at)
        {
            return
        }
        running = hosts
        if !isCurrent { published = nil }
        context.effects.append(.publish(hosts, plan, isNews: !isCurrent))
    }

    mutating func finish(failure reason: String?, at now: Moment) {
        guard let hosts = running.take() else { return }
        published = reason == nil ? (hosts, now) : nil
        failure = reason.map { (Instance.bounded($0), (failure?.count ?? 0) + 1, now) }
    }

    /// A private address would send players nowhere, unless all of the operator's own addresses are private too.
    private func addresses(of node: ClusterState.Server, _ plan: DNSPlan, _ listing: Listing?)
        -> [Address]
    {
        if let named = plan.addresses[node.name] ?? plan.addresses[node.machine] { return named }
        let listed = listing?.instances[InstanceID(node.name)]?.addresses ?? []
        let known = listed.isEmpty ? [node.address].compactMap(\.self) : listed
        let own = plan.addresses.values.joined()
        let isPrivateEntry = !own.isEmpty && !own.contains(where: \.isPublic)
        return known.filter { $0.isPublic != isPrivateEntry }
    }
}
