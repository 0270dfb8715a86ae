internal import Core
internal import Logging
internal import NIOCore

/// Finds the addresses of other nodes, and this node's own address.
final class AddressDiscovery {
    /// The addresses at which members were last present, also before a restart.
    private(set) var knownPeers: [Address]
    /// The addresses of each seed; empty for a name that is not resolved yet.
    private(set) var seeds: [[Address]]
    /// Whether each name has been looked up once, successfully or not.
    private(set) var areNamesResolved: Bool
    /// The address that this node had when it joined; nil if that was a loopback address.
    var home: Address?
    private let names: SeedNames?
    /// The number of names that are being looked up.
    private var pendingLookups = 0
    private var loopbackWarning: JoinLogTimer

    init(_ start: GossipStart, eventLoop: any EventLoop, now: Instant) {
        knownPeers = start.peers
        seeds = start.options.numericSeeds
        let names = start.options.seeds.filter { $0.numeric == nil }
        areNamesResolved = names.isEmpty
        self.names = names.isEmpty ? nil : SeedNames(names, eventLoop: eventLoop)
        loopbackWarning = JoinLogTimer(now: now)
    }

    func close() { names?.end() }

    /// Contacts the seeds. Those with a known address are contacted at once, the others as soon as
    /// their names are resolved.
    func contactSeeds(_ now: Instant, driver: GossipDriver) {
        // After a stop of the whole cluster, the first member that answers may not know the others.
        let known = driver.swim.hasJoined && driver.views.seesMajority ? [] : knownPeers
        driver.swim.meet(driver.options.seeds.compactMap(\.numeric) + known, now: now)
        reportSeeds(driver: driver)
        guard let names, pendingLookups == 0 else { return }
        pendingLookups = names.seeds.count
        let bound = NIOLoopBound(driver, eventLoop: driver.eventLoop)
        names.lookUp { bound.value.discovery.resolved($1, of: $0, driver: bound.value) }
    }

    private func resolved(_ addresses: [Address], of index: Int, driver: GossipDriver) {
        pendingLookups -= 1
        if pendingLookups == 0 { areNamesResolved = true }
        guard let name = names?.seeds[index] else { return }
        if addresses.isEmpty { driver.log.debug("seed unknown", metadata: ["seed": "\(name)"]) }
        driver.input { now in
            if !addresses.isEmpty {
                for index in seeds.indices where driver.options.seeds[index] == name {
                    seeds[index] = addresses
                }
                updateOwnAddress(now, driver: driver)
                driver.swim.meet(addresses, now: now)
            }
            reportSeeds(driver: driver)
        }
    }

    private func reportSeeds(driver: GossipDriver) {
        driver.viewInputs.append(.seeds(Array(seeds.joined()), areAll: areNamesResolved))
    }

    /// Updates the address that this node announces. A machine may get its address after the
    /// program has started, or change it later.
    func updateOwnAddress(_ now: Instant, driver: GossipDriver) {
        guard driver.options.advertise == nil, driver.transport.sockets.address.isUnspecified else {
            return
        }
        let machine = OwnAddress(bound: driver.options.mapped(driver.transport.sockets.address))
        let present = driver.swim.own.address
        let members = driver.swim.table.entries.dropFirst().map(\.member.address)
        let address: Address? =
            if let home {
                machine.ofMember(home: home, others: seeds.joined() + members)
            } else {
                machine.towards(seeds: seeds, members: knownPeers + members)
            }
        // Without any network, the old address is as good as a new one.
        guard let address, address != present, !address.isLoopback || OwnAddress.areLocal(seeds)
        else { return }
        driver.log.notice("address changed", metadata: ["is": "\(address)", "was": "\(present)"])
        driver.swim.move(to: address, now: now)
    }

    /// Logs a warning if this node announces a loopback address although nodes on other machines
    /// need to reach it.
    func warnOfLoopback(_ now: Instant, driver: GossipDriver) {
        guard driver.swim.own.address.isLoopback, !driver.transport.sockets.address.isLoopback,
            driver.options.keyFile != nil,
            !OwnAddress.areLocal(seeds), loopbackWarning.isDue(now: now)
        else { return }
        driver.log.warning(
            "no other machine reaches this node",
            metadata: [
                "address": "\(driver.swim.own.address)",
                "reason": driver.options.advertise == nil
                    ? "no interface has another address of this family"
                    : "advertise is set to a loopback address",
            ])
    }

    /// Stores the addresses of the present members, so that this node finds them again after a
    /// restart. Without a majority the former addresses stay, since voters may return there.
    func savePeers(hasNewNames: Bool, driver: GossipDriver) {
        guard driver.store.directory != nil else { return }
        var peers = driver.swim.table.entries.dropFirst().filter { $0.member.status.isPresent }
            .map(\.member.address)
        if peers.isEmpty || !driver.views.seesMajority {
            peers += knownPeers.filter { !peers.contains($0) }.prefix(GossipLimits.seedsMax)
        }
        guard hasNewNames || peers != knownPeers else { return }
        knownPeers = peers
        // Stored names without a view prove that the node has lost one. Founders meet before their first.
        let hasBeenMember = driver.views.view != nil || !driver.views.formerMembers.isEmpty
        driver.store.save(peers: peers, names: hasBeenMember ? Array(driver.names.byID.values) : [])
    }
}
