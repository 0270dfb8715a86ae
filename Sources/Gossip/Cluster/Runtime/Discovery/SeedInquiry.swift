internal import Core
internal import Glibc
internal import NIOCore

/// Finds out why a node can't join through its seeds. The results are only shown to operators and
/// do not change the node's behaviour.
final class SeedInquiry {
    /// The time before the first inquiry. A node normally joins within milliseconds, and a founder
    /// may still be waiting for other nodes.
    private static let first = Duration.seconds(1)
    private static let interval = Duration.seconds(5)
    static let answerMax = Duration.seconds(2)
    /// The greatest number of seeds that are contacted at one time.
    static let seedsMax = 8

    /// Whether this node knows present members of a cluster, but the packets that they send to it
    /// do not arrive.
    private(set) var isUnreached = false
    private(set) var findings: [SeedFinding] = []
    /// Since when the node has been unable to join; nil while it has no such problem.
    private var since: Instant?
    private var next = Instant.origin

    /// Whether an inquiry is due now.
    private func isDue(now: Instant) -> Bool {
        let since = since ?? now
        self.since = since
        guard now >= max(next, since.advanced(by: Self.first)) else { return false }
        next = now.advanced(by: Self.interval)
        return true
    }

    /// Called every half second.
    func inquire(now: Instant, driver: GossipDriver) {
        let hasView = driver.views.installed != nil
        // A node that has once founded a cluster by itself is its own majority.
        let isSelfSufficient = driver.views.seesMajority && driver.options.seeds.isEmpty
        guard !(hasView && (driver.swim.hasJoined || isSelfSufficient)) else {
            if !findings.isEmpty || self.isUnreached { driver.publisher.isChanged = true }
            findings = []
            self.isUnreached = false
            since = nil
            next = .origin
            return
        }
        guard isDue(now: now) else { return }
        // A member of a cluster sends its view to a new node at once. If such a member is present
        // and there is still no view, its packets do not arrive.
        let isUnreached =
            !hasView
            && driver.swim.table.entries.dropFirst().contains {
                $0.member.status.isPresent && $0.member.metadata.lineage != 0
            }
        if isUnreached != self.isUnreached {
            self.isUnreached = isUnreached
            driver.publisher.isChanged = true
        }
        probeSeeds(driver: driver)
    }

    private func probeSeeds(driver: GossipDriver) {
        let present = driver.swim.table.entries.dropFirst().filter { $0.member.status.isPresent }
            .map(\.member.address)
        var targets: [Address] = []
        for address in driver.discovery.seeds.joined() + driver.discovery.knownPeers
        where !present.contains(address) && !targets.contains(address) {
            targets.append(address)
        }
        targets = Array(targets.prefix(SeedInquiry.seedsMax))
        var findings = driver.discovery.seeds.indices.filter {
            driver.discovery.areNamesResolved && driver.discovery.seeds[$0].isEmpty
        }
        .map { SeedFinding(seed: "\(driver.options.seeds[$0])", outcome: .unknownHost) }
        var awaited = targets.count
        guard awaited > 0 else { return setFindings(findings, driver: driver) }
        for address in targets {
            probe(address, driver: driver) { outcome in
                if let outcome {
                    findings.append(SeedFinding(seed: "\(address)", outcome: outcome))
                }
                awaited -= 1
                if awaited == 0 { self.setFindings(findings, driver: driver) }
            }
        }
    }

    private func setFindings(_ findings: [SeedFinding], driver: GossipDriver) {
        // The node may have joined in the meantime.
        guard !driver.isClosed, !(driver.views.installed != nil && driver.swim.hasJoined) else {
            return
        }
        let sorted = findings.sorted { $0.seed < $1.seed }
        guard self.findings != sorted else { return }
        self.findings = sorted
        driver.publisher.isChanged = true
        driver.flush()
    }

    /// Sends a request that any member answers with a challenge. Reports nil if this node itself
    /// answers.
    private func probe(
        _ address: Address, driver: GossipDriver, _ report: @escaping (SeedFinding.Outcome?) -> Void
    ) {
        guard driver.options.keyFile != nil || address.isLoopback else {
            return driver.eventLoop.assumeIsolated().execute { report(.needsKey) }
        }
        let packet = NodeProbe.packet(
            cluster: driver.options.cluster, key: driver.swim.keyring.primary)
        driver.transport.request(packet, to: address, timeout: Self.answerMax, driver: driver) {
            result in
            let outcome = self.outcome(of: result, at: address, driver: driver)
            guard outcome == .refuses, !driver.isClosed else { return report(outcome) }
            // A seed that can't read this version of packets still answers a notice.
            let notice = driver.versions.ownNotice(key: driver.swim.keyring.primary, driver: driver)
            driver.transport.request(notice, to: address, timeout: Self.answerMax, driver: driver) {
                result in
                let answer = try? driver.versions.receive(result.get(), driver: driver)
                report(answer?.conflict.map { .hasOtherVersion($0) } ?? .refuses)
            }
        }
    }

    private func outcome(
        of result: Result<[UInt8], any Error>, at address: Address, driver: GossipDriver
    ) -> SeedFinding.Outcome? {
        switch result {
        case .success(let reply):
            guard let header = PacketHeader(packet: reply.span.bytes) else { return .refuses }
            if header.sender == driver.swim.own.id { return nil }
            return address == driver.swim.own.address ? .hasOurAddress : .answersByStreamOnly
        case .failure(let error as IOError) where error.errnoCode == ECONNREFUSED:
            return address.isLoopback ? .nothingListens : .nothingListensOnNetwork
        case .failure(let error as IOError) where error.errnoCode == ENETUNREACH:
            return .noRoute
        case .failure(let error) where RequestHandler.isRefusal(error):
            // The seed may have sent packets to this node too, if it lists this node as a seed or
            // member. Those show which key it uses.
            guard let foreign = driver.swim.opener.foreign, foreign.address == address else {
                return .refuses
            }
            return driver.swim.keyring.key(foreign.keyID) == nil
                ? .hasOtherKey(foreign.keyID) : .hasOtherClusterName
        case .failure:
            return .silent
        }
    }
}
