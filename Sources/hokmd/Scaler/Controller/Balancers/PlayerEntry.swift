internal import Core
internal import Policy
internal import Provisioners

/// Keeps the addresses of the ready balancers in the DNS, through the command of the section `dns`.
///
/// One call runs at a time, so an older list never overtakes a newer one. An empty list is never published:
/// resolvers would remember that the name does not exist.
struct PlayerEntry: Sendable {
    private(set) var plan: DNSPlan?
    var health = AddressHealth()
    var caches = ResolverCaches()
    /// What the DNS has, and since when; nil if that is unknown.
    private var published: (hosts: [String], at: Moment)?
    private var running: (hosts: [String], timeToLive: Duration)?
    private var failure: (reason: String, count: Int, at: Moment)?
    /// Since when the DNS has lacked each withheld balancer.
    private var absentSince: [String: Moment] = [:]
    /// The addresses that the provisioner has last listed for each balancer. A list may lack a machine that runs.
    private var listed: [String: [Address]] = [:]
    /// The ready balancers that have no public address.
    private var unreachable: [String] = []
    /// The addresses at which their balancers do not answer, each with the balancer's name.
    private var silent: [String] = []
    /// Likewise those that stay, because the scaler's own network may have failed.
    private var unproven: [String] = []
    /// The launched balancers that are not deleted yet, because the DNS may still have their addresses.
    private var kept: [String] = []

    private static let retries = Backoff(from: .seconds(2), upTo: .seconds(30))
    /// The last call of a former scaler may have overtaken the first one of this scaler.
    private static let repeatInterval = Duration.seconds(300)

    /// The text of the alarm `scaler_dns_fails`, if it has a cause.
    var problem: String? {
        func text(_ names: [String], _ sentences: (String) -> String) -> String? {
            names.isEmpty ? nil : sentences(names.joined(separator: ", "))
        }
        if let failure {
            return "The balancers' addresses are not published: \(failure.reason)."
                + (text(kept) { " Until they are, the scaler does not give back \($0)." } ?? "")
        }
        let texts = [
            text(silent) {
                "The DNS entry lacks \($0), where no balancer answers. "
                    + "Correct dns.addresses, or open the player port for the scalers."
            },
            text(unreachable) {
                "The DNS entry lacks \($0). Give each a public address under dns.addresses."
            },
            text(unproven) {
                "No balancer answers at \($0). In that family of addresses the scaler reaches only its own machine, "
                    + "so it keeps them in the DNS. Check its network, and these addresses."
            },
        ].compactMap(\.self)
        return texts.isEmpty ? nil : texts.joined(separator: " ")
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
        silent = []
        unproven = []
        health.forget()
    }

    /// Whether no resolver gives new players the address of this withheld balancer any longer.
    func isUnused(_ node: String, at now: Moment) -> Bool {
        guard let plan else { return true }
        guard caches.expire(within: plan.timeToLive, at: now) else { return false }
        return absentSince[node].map { now - $0 >= plan.timeToLive } ?? false
    }

    /// - Parameters:
    ///   - withheld: the balancers that are to get no new players.
    ///   - machine: the name of the scaler's machine.
    mutating func update(
        _ balancers: [ClusterState.Server], withheld: Set<String>, machine: String?,
        _ roster: Roster,
        _ context: inout ScalerContext
    ) {
        guard let plan else { return }
        let now = context.now
        listed = balancers.reduce(into: [:]) { addresses, node in
            let current = roster[node.name]?.addresses ?? []
            addresses[node.name] = current.isEmpty ? listed[node.name] : current
        }
        kept = roster.instances.filter { !$0.isPlanned && $0.hasJoined }.map(\.id.name)
            .filter { absentSince[$0] == nil }
        let all = balancers.filter { $0.state == .ready }.map {
            (name: $0.name, isLocal: $0.machine == machine, addresses: addresses(of: $0, plan))
        }
        let staying = all.filter { !withheld.contains($0.name) }
        unreachable = staying.filter(\.addresses.isEmpty).map(\.name).sorted()
        let local = Set(all.filter(\.isLocal).flatMap(\.addresses))
        guard let healthy = health.update(Set(all.flatMap(\.addresses)), local: local, &context)
        else { return }
        // No balancer leaves the DNS while the others have only dead addresses of a family.
        let families = Dictionary(grouping: staying.flatMap(\.addresses), by: \.isIPv4).values
        let suffices = families.allSatisfy { $0.contains(where: healthy.contains) }
        let ready = suffices ? staying : all
        let withheld = withheld.subtracting(ready.map(\.name))
        func described(where isIncluded: (Address) -> Bool) -> [String] {
            ready.flatMap { node in
                node.addresses.filter(isIncluded).map { "\($0.host) of \(node.name)" }
            }.sorted()
        }
        silent = described(where: health.isSilent)
        unproven = described(where: health.isUnproven)
        let hosts = Set(ready.flatMap(\.addresses).filter(healthy.contains).map(\.host)).sorted()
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
        running = (hosts, plan.timeToLive)
        let before = caches
        caches.willPublish(with: plan.timeToLive)
        if caches != before { context.mustShare = true }
        if !isCurrent { published = nil }
        context.effects.append(.publish(hosts, plan, isNews: !isCurrent))
    }

    mutating func finish(failure reason: String?, at now: Moment) {
        guard let (hosts, timeToLive) = running.take() else { return }
        published = reason == nil ? (hosts, now) : nil
        if reason == nil { caches.hasPublished(with: timeToLive, at: now) }
        failure = reason.map { (Instance.bounded($0), (failure?.count ?? 0) + 1, now) }
    }

    /// The addresses of a balancer's player port.
    private func addresses(of node: ClusterState.Server, _ plan: DNSPlan) -> [Address] {
        let named = plan.addresses[node.name] ?? plan.addresses[node.machine]
        return (named ?? found(for: node, plan)).map {
            $0.with(port: node.address?.port ?? 0)
        }
    }

    /// A private address would send players nowhere, unless all of the operator's own addresses are private too.
    private func found(for node: ClusterState.Server, _ plan: DNSPlan) -> [Address] {
        let known = listed[node.name] ?? [node.address].compactMap(\.self)
        let own = plan.addresses.values.joined()
        let isPrivateEntry = !own.isEmpty && !own.contains(where: \.isPublic)
        return known.filter { $0.isPublic != isPrivateEntry }
    }
}
