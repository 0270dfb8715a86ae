internal import Core
internal import Provisioners

/// Finds the addresses at which players reach a ready balancer, by regular health checks.
///
/// Gossip can't show that: a balancer may be full, and an address in the policy may be outdated. If no address of
/// a family passes, all of them count as healthy, as in Route 53. All balancers may be full, or the scaler's
/// machine may have no way to the players' addresses. That machine reaches its own addresses without any network, so
/// their answers say nothing about the silence of other machines.
struct AddressHealth: Sendable {
    private struct History {
        var answer: HealthCheck.Answer
        /// The failed checks since the last one that passed.
        var failures: Int
    }

    private var histories: [Address: History] = [:]
    /// The addresses of the balancers on the scaler's machine.
    private var local: Set<Address> = []
    /// The hosts that were withdrawn, and have been silent since. The shared state has them, since a successor may lack
    /// another machine to compare with.
    var dead: Set<String> = []
    private var isChecking = false
    private var checkedAt: Moment?

    private static let interval = Duration.seconds(5)
    /// One failure may be a lost packet.
    private static let failuresMax = 2

    /// Starts the checks that are due.
    ///
    /// - Returns: the healthy addresses; nil until each address has had a check.
    mutating func update(
        _ addresses: Set<Address>, local: Set<Address>, _ context: inout ScalerContext
    ) -> Set<Address>? {
        self.local = local
        histories = histories.filter { addresses.contains($0.key) }
        let isComplete = histories.count == addresses.count
        let isRecent = checkedAt.map { (.zero..<Self.interval).contains(context.now - $0) } ?? false
        if !isChecking, !addresses.isEmpty, !isComplete || !isRecent {
            isChecking = true
            checkedAt = context.now
            context.effects.append(.checkHealth(addresses.sorted { $0.host < $1.host }))
        }
        guard isComplete else { return nil }
        let healthy = addresses.filter(isHealthy)
        // While an uplink fails, the first address to be withdrawn is not dead.
        let reachesOthers = histories.contains { !local.contains($0) && $1.answer != .silent }
        var silent = Set(addresses.filter(isSilent).map(\.host))
        if !reachesOthers { silent.formIntersection(dead) }
        if exchange(&dead, with: silent) != silent { context.mustShare = true }
        return healthy
    }

    mutating func finish(_ answers: [Address: HealthCheck.Answer]) {
        isChecking = false
        for (address, answer) in answers {
            // A new address has to pass once.
            let before = histories[address]?.failures ?? Self.failuresMax
            histories[address] = History(
                answer: answer, failures: answer == .ready ? 0 : before + 1)
        }
    }

    /// Drops the answers, which are outdated when this scaler next keeps the DNS.
    mutating func forget() { histories = [:] }

    /// Whether the address is withheld because no balancer answers there.
    func isSilent(_ address: Address) -> Bool {
        histories[address]?.answer != .notReady && !isHealthy(address)
    }

    /// Whether the address stays although it is silent, while those of the scaler's own machine answer.
    func isUnproven(_ address: Address) -> Bool {
        !passes(address) && histories[address]?.answer == .silent && isHealthy(address)
            && family(of: address).contains(where: answers)
    }

    private func isHealthy(_ address: Address) -> Bool {
        if passes(address) { return true }
        let family = family(of: address)
        if histories[address]?.answer == .notReady { return !family.contains(where: passes) }
        let isCertain =
            histories[address]?.answer == .refused || local.contains(address)
            || dead.contains(address.host)
        let witnesses = family.filter { isCertain || !local.contains($0) }
        return !witnesses.contains(where: answers)
    }

    private func family(of address: Address) -> [Address] {
        histories.keys.filter { $0.isIPv4 == address.isIPv4 }
    }

    private func passes(_ address: Address) -> Bool {
        histories[address].map { $0.failures < Self.failuresMax } ?? false
    }

    /// A full balancer has answered too, which shows that this machine's network works.
    private func answers(_ address: Address) -> Bool {
        passes(address) || histories[address]?.answer == .notReady
    }
}
