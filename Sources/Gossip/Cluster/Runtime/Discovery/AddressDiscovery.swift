internal import Core
internal import Logging
internal import NIOCore
internal import Platform

/// Finds the addresses of other nodes, and this node's own address.
final class AddressDiscovery {
    /// The addresses at which members were last present, also before a restart.
    private(set) var knownPeers: [Address]
    /// The addresses of each seed; empty for a name that is not resolved yet.
    private(set) var seeds: [[Address]]
    var home = HomeAddress()
    /// The seeds that are names, by their index.
    private var seedNames: [Int: NameLookup] = [:]
    /// The indexes of the seed names whose first lookup has not ended.
    private var unresolved: Set<Int>
    /// The name in `advertise`, its addresses, and when it is looked up again.
    private var ownName: (lookup: NameLookup, addresses: [Address], due: Instant)?
    private var loopbackWarning: JoinLogTimer

    private static let ownNameLifetime = Duration.seconds(10)

    init(_ start: GossipStart, eventLoop: any EventLoop, now: Instant) {
        knownPeers = start.peers
        seeds = start.options.numericSeeds
        for (index, seed) in start.options.seeds.enumerated() where seed.numeric == nil {
            seedNames[index] = NameLookup(seed.host, on: eventLoop)
        }
        unresolved = Set(seedNames.keys)
        if let name = start.options.advertise, Address(host: name, port: 0) == nil {
            ownName = (NameLookup(name, on: eventLoop), start.advertised, now)
        }
        loopbackWarning = JoinLogTimer(now: now)
    }

    /// Whether each seed's name has been looked up once, successfully or not.
    var areNamesResolved: Bool { unresolved.isEmpty }

    func close() {
        for name in seedNames.values { name.end() }
        ownName?.lookup.end()
    }

    /// Contacts the seeds. Those with a known address are contacted at once, the others as soon as
    /// their names are resolved.
    func contactSeeds(_ now: Instant, driver: GossipDriver) {
        // After a stop of the whole cluster, the first member that answers may not know the others.
        let known = driver.swim.hasJoined && driver.views.seesMajority ? [] : knownPeers
        driver.swim.meet(driver.options.seeds.compactMap(\.numeric) + known, now: now)
        reportSeeds(driver: driver)
        for (index, name) in seedNames where !name.isRunning {
            name.refresh { self.resolved(name.addresses, of: index, driver: driver) }
        }
    }

    private func resolved(_ addresses: [Address], of index: Int, driver: GossipDriver) {
        unresolved.remove(index)
        let seed = driver.options.seeds[index]
        if addresses.isEmpty { driver.log.debug("seed unknown", metadata: ["seed": "\(seed)"]) }
        driver.input { now in
            if !addresses.isEmpty {
                seeds[index] = addresses.map { $0.with(port: seed.port) }
                updateOwnAddress(now, driver: driver)
                driver.swim.meet(seeds[index], now: now)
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
        guard driver.options.advertise == nil || ownName != nil else { return }
        refreshOwnName(now)
        let machine = OwnAddress(bound: driver.options.mapped(driver.transport.sockets.address))
        let present = driver.swim.own.address
        let members = driver.swim.table.entries.dropFirst().map(\.member.address)
        let address: Address? =
            if let ownName, let named = machine.among(ownName.addresses) {
                named
            } else if let home = home.address(own: present, now: now) {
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

    private func refreshOwnName(_ now: Instant) {
        guard let name = ownName, now >= name.due, !name.lookup.isRunning else { return }
        ownName?.due = now.advanced(by: Self.ownNameLifetime)
        name.lookup.refresh { [self] in
            if !name.lookup.addresses.isEmpty { ownName?.addresses = name.lookup.addresses }
        }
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
                "reason": driver.options.advertise == nil || ownName != nil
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
