import Policy

/// The latest list of the instances that exist at the provisioner.
struct Listing: Equatable, Sendable {
    /// When the list was requested. It may lack later changes.
    var askedAt: Moment
    var instances: [InstanceID: ListedInstance]

    func has(_ id: InstanceID) -> Bool { instances[id] != nil }
}

/// A request for a list that the provisioner has not answered.
struct OpenList: Equatable, Sendable {
    let request: UInt64
    var askedAt: Moment
}

extension ScalerMachine {
    mutating func askForList() {
        listRequests += 1
        openList = OpenList(request: listRequests, askedAt: now)
        nextListAt = now + settings.listEvery
        if silentSince == nil { silentSince = now }
        effects.append(.list(request: listRequests))
    }

    /// Handles the answer to `.list`: all instances that the provisioner has, including those that
    /// no scaler launched.
    package mutating func noteListed(_ instances: [ListedInstance], request: UInt64) {
        guard let open = openList, open.request == request else {
            counters.inputsIgnored += 1
            return
        }
        openList = nil
        silentSince = nil
        let own = instances.filter { $0.id.serial(prefix: settings.namePrefix) != nil }
        foreign = instances.count - own.count
        listing = Listing(
            askedAt: open.askedAt,
            instances: Dictionary(own.map { ($0.id, $0) }, uniquingKeysWith: { one, _ in one }))
        isListNew = true
        reportEnded()
    }

    package mutating func noteListFailed(_ reason: String, request: UInt64) {
        guard openList?.request == request else {
            counters.inputsIgnored += 1
            return
        }
        openList = nil
        nextListAt = now + settings.retryFirst
    }

    /// Reports servers to gossip that the cluster waits for although they have ended.
    private mutating func reportEnded() {
        guard let listing, let picture else { return }
        let ended = endedServers.note(
            listing, missing: picture.missing, serial: state.serial, prefix: settings.namePrefix)
        if !ended.isEmpty { effects.append(.ended(ended)) }
        if endedServers.isUnsure { nextListAt = min(nextListAt, now + settings.decideEvery) }
    }

    /// Whether the cluster has no majority, possibly because servers are missing that a scaler
    /// launched.
    private var lacksMajority: Bool {
        picture.map { !$0.seesMajority && !$0.missing.isEmpty } ?? false
    }

    /// Requests a list regularly, and again if no answer arrives.
    mutating func keepListing() {
        guard leadership != .watching || lacksMajority else { return }
        if let open = openList {
            guard now - open.askedAt >= settings.outcomeWithin else { return }
            askForList()
        } else if now >= nextListAt {
            askForList()
        }
    }

    /// Whether the list is recent enough to act on.
    var hasFreshList: Bool {
        guard let listing else { return false }
        return now - listing.askedAt < settings.listStaleAfter
    }

    // MARK: Evaluating a list

    /// Adds listed instances that the ledger lacks, and counts how often an instance of the ledger
    /// was missing.
    mutating func absorbList() {
        guard isListNew, let listing else { return }
        isListNew = false
        everListed.formUnion(listing.instances.keys)
        let known = Set(state.instances.map(\.id))
        let found = listing.instances.values.filter { !known.contains($0.id) }
        for listed in found.sorted(by: { $0.id < $1.id }) { adoptOrphan(listed) }
        for (index, instance) in state.instances.enumerated() {
            if let listed = listing.instances[instance.id] {
                absences[instance.id] = nil
                // An instance that never joins the cluster can't report its version.
                if instance.version == nil, let version = listed.version {
                    state.instances[index].version = version
                    isDirty = true
                }
            } else if isTold(instance, by: listing) {
                absences[instance.id, default: 0] += 1
            }
        }
    }

    /// Whether the list was requested after the last action on the instance, so that its absence
    /// means something.
    private func isTold(_ instance: Instance, by listing: Listing) -> Bool {
        guard listing.askedAt >= instance.since else { return false }
        if instance.phase == .stopping {
            return works[ScalerAction.ID(.terminate, instance.id.name)]?.wasPerformed ?? false
        }
        guard let work = works[ScalerAction.ID(.launch, instance.id.name)] else { return true }
        guard case .accepted(let since) = work.stage else { return false }
        return listing.askedAt >= since
    }

    private mutating func adoptOrphan(_ listed: ListedInstance) {
        counters.orphans += 1
        let member = members[listed.id.name]
        // An instance that was launched long ago may have served, and may still run rooms although
        // it is unreachable.
        let launchedAt = min(listed.launchedAt ?? .distantPast, now)
        let isYoung = now - launchedAt < policy.guards.failed.readyWithin
        var instance = Instance(
            id: listed.id, launchedAt: isYoung ? launchedAt : now, version: listed.version,
            reason: "found at the provisioner")
        (instance.isOrphan, instance.isAsked, instance.wasInView) = (true, true, !isYoung)
        if member?.state == .ready { engine.takeOver(1) }
        if member?.state == .left {
            instance.enter(.stopping, at: now, "found at the provisioner, and has left")
        } else if member?.state == .failed {
            instance.enter(.lost, at: now, "found at the provisioner, and out of reach")
        }
        insert(instance)
    }
}

extension Moment {
    fileprivate static let distantPast = Moment(milliseconds: 0)
}
