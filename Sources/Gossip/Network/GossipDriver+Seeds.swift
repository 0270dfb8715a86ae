internal import Core
internal import Logging
internal import NIOCore

/// Finds the addresses of other nodes, and this node's own address.
extension GossipDriver {
    /// Contacts the seeds. Those with a known address are contacted at once, the others as soon as
    /// their names are resolved.
    func meetSeeds(_ now: Instant) {
        let known = swim.hasJoined ? [] : knownPeers
        swim.meet(options.seeds.compactMap(\.numeric) + known, now: now)
        noteSeeds()
        guard let names, namesAsked == 0 else { return }
        namesAsked = names.seeds.count
        let bound = NIOLoopBound(self, eventLoop: eventLoop)
        names.lookUp { bound.value.found($1, of: $0) }
    }

    private func found(_ addresses: [Address], of index: Int) {
        namesAsked -= 1
        if namesAsked == 0 { areNamesKnown = true }
        guard let name = names?.seeds[index] else { return }
        if addresses.isEmpty { log.debug("seed unknown", metadata: ["seed": "\(name)"]) }
        input { now in
            if !addresses.isEmpty {
                for index in seeds.indices where options.seeds[index] == name {
                    seeds[index] = addresses
                }
                lookAtOwnAddress(now)
                swim.meet(addresses, now: now)
            }
            noteSeeds()
        }
    }

    private func noteSeeds() {
        viewInputs.append(.seeds(Array(seeds.joined()), areAll: areNamesKnown))
    }

    /// Updates the address that this node announces. A machine may get its address after the
    /// program has started, or change it later.
    func lookAtOwnAddress(_ now: Instant) {
        guard options.advertise == nil, sockets.address.isUnspecified else { return }
        let (machine, present) = (OwnAddress(bound: sockets.address), swim.own.address)
        let members = swim.table.entries.dropFirst().map(\.member.address)
        let address: Address? =
            if let home {
                machine.ofMember(home: home, others: seeds.joined() + members)
            } else {
                machine.towards(seeds: seeds, members: knownPeers + members)
            }
        // Without any network, the old address is as good as a new one.
        guard let address, address != present, !address.isLoopback || OwnAddress.areLocal(seeds)
        else { return }
        log.notice("address changed", metadata: ["is": "\(address)", "was": "\(present)"])
        swim.move(to: address, now: now)
    }

    /// Logs a warning if this node announces a loopback address although nodes on other machines
    /// need to reach it.
    func complainOfLoopback(_ now: Instant) {
        guard swim.own.address.isLoopback, !sockets.address.isLoopback, options.keyFile != nil,
            !OwnAddress.areLocal(seeds), loopbackPatience.isOver(now: now)
        else { return }
        log.warning(
            "no other machine reaches this node",
            metadata: [
                "address": "\(swim.own.address)",
                "reason": options.advertise == nil
                    ? "no interface has another address of this family" : "advertise says so",
            ])
    }

    /// Stores the addresses of the present members, so that this node finds them again after a
    /// restart.
    func savePeers() {
        guard let state else { return }
        let peers = swim.table.entries.dropFirst().filter { $0.member.status.isPresent }
            .map(\.member.address)
        guard !peers.isEmpty, peers != knownPeers else { return }
        knownPeers = peers
        disk.write(.peers) {
            try state.save(peers: peers)
        } report: { error in
            if let error { self.log.error("state not written", metadata: ["reason": "\(error)"]) }
        }
    }
}
