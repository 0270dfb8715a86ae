internal import Core
internal import Logging
internal import NIOCore
internal import NIOPosix

/// Handles the events of the membership machine.
extension GossipDriver {
    /// How long a new node repeats its attempt to join if its name seems to be in use. A node that
    /// was killed keeps its name until the other members consider it failed.
    private static let nameTakenMax = Duration.seconds(10)

    func take(_ event: GossipEvent, now: Instant) {
        switch event {
        case .member(let member, let was):
            isChanged = true
            viewInputs.append(.member(member, heard: swim.lastHeard(member.id)))
            clusterEvents.append(.member(ClusterMember(member), was: was))
            say(member, was: was)
            if member.status == .alive, was != .alive { savePeers() }
            if member.status.isPresent, was?.isPresent != true {
                tellRetiredKeys(to: member.id, now: now)
            }
        case .refused(let id):
            viewInputs.append(.refused(id))
        case .forgotten(let id):
            isChanged = true
            viewInputs.append(.forgotten(id))
            clusterEvents.append(.forgotten(id))
        case .joined:
            isChanged = true
            nameTakenSince = nil
            nameTakenBy = nil
            if !swim.own.address.isLoopback { home = swim.own.address }
            log.info("joined", metadata: ["members": "\(swim.table.presentCount)"])
        case .isolated(let isIsolated):
            isChanged = true
            clusterEvents.append(.isolated(isIsolated))
            if isIsolated {
                log.error("isolated", metadata: ["reason": "no other node hears this one"])
            } else {
                log.notice("heard again")
            }
        case .announcement(let bytes, let source):
            open(bytes, from: source, now: now)
        case .message(let bytes, let source):
            open(message: bytes, from: source)
        case .seedsWanted:
            meetSeeds(now)
        case .leaveDone(let missing):
            finishDeparture(missing: missing)
        case .nameTaken(let address):
            nameTaken(by: address, now: now)
        case .keyring(let keyring):
            isChanged = true
            save(keyring)
        case .keyOperation(let report):
            keyPromise?.succeed(report)
            keyPromise = nil
        }
    }

    /// Reports changes of this node's own record, for which the membership machine emits no event.
    func noteOwn(_ now: Instant) {
        let own = swim.own
        guard own.incarnation != reportedOwn.incarnation || own.status != reportedOwn.status else {
            return
        }
        viewInputs.append(.member(own, heard: now))
        clusterEvents.append(.member(ClusterMember(own), was: reportedOwn.status))
        reportedOwn = own
        isChanged = true
        guard own.incarnation.instance != savedInstance, let state else { return }
        savedInstance = own.incarnation.instance
        let instance = savedInstance
        disk.write(.instance) {
            try state.save(instance: instance)
        } report: { error in
            if let error { self.log.error("state not written", metadata: ["reason": "\(error)"]) }
        }
    }

    private func open(message bytes: [UInt8], from source: NodeID) {
        switch Envelope(bytes) {
        case .view(let body):
            guard let message = try? ViewMessage(decoding: body.span.bytes) else { return }
            viewInputs.append(.message(message, from: source))
        case .retiredKeys(let keys):
            swim.merge(keys)
        case .announcement, .dismissal, .drain, nil:
            break
        }
    }

    private func open(_ bytes: [UInt8], from source: NodeID, now: Instant) {
        switch Envelope(bytes) {
        case .announcement(let text):
            clusterEvents.append(.announcement(text, from: source))
        case .dismissal(let id, let instance):
            dismiss(id, instance: instance, now: now)
        case .drain(let id, let instance):
            drain(id, instance: instance, now: now)
        case .view, .retiredKeys, nil:
            break
        }
    }

    /// Declares that this instance of a node is gone. An operator requested it, at this node or
    /// another.
    func dismiss(_ id: NodeID, instance: UInt64, now: Instant) {
        guard id != swim.own.id, (swim.table[id]?.member.incarnation.instance ?? 0) <= instance
        else { return }
        log.notice("member dismissed", metadata: ["node": "\(name(of: id))"])
        swim.dismiss(id, now: now)
        viewInputs.append(.dismiss(id))
    }

    /// Starts to drain this node if the order is for its current instance. An operator requested
    /// it, at this node or another. The node stays in this state until it restarts.
    func drain(_ id: NodeID, instance: UInt64, now: Instant) {
        guard id == swim.own.id, swim.own.incarnation.instance == instance,
            swim.own.metadata.state != .draining
        else { return }
        log.notice("draining", metadata: ["reason": "told to"])
        var metadata = swim.own.metadata
        metadata.state = .draining
        swim.update(metadata, now: now)
    }

    func name(of id: NodeID) -> String { swim.table[id]?.member.name ?? "\(id)" }

    private func say(_ member: Member, was: MemberStatus?) {
        guard member.status != was else { return }
        var fields: Logger.Metadata = [
            "status": "\(member.status)", "node": "\(member.name)",
            "address": "\(member.address)", "incarnation": "\(member.incarnation.counter)",
        ]
        if let was { fields["was"] = "\(was)" }
        let accusers = swim.table[member.id]?.suspicion?.accusers ?? []
        if let first = accusers.first { fields["by"] = "\(name(of: first))" }
        log.log(level: member.status == .failed ? .warning : .info, "member", metadata: fields)
    }

    private func nameTaken(by address: Address, now: Instant) {
        let since = nameTakenSince ?? now
        if nameTakenSince == nil {
            log.warning(
                "name taken", metadata: ["node": "\(options.name)", "by": "\(address)"])
        }
        nameTakenSince = since
        if nameTakenBy != address {
            nameTakenBy = address
            isChanged = true
        }
        // If this node was a member before, another node can only have taken its name because the
        // members considered this node failed. That node is a member now, and two nodes can't have
        // the same name.
        guard swim.hasJoined || since.duration(to: now) >= Self.nameTakenMax else { return }
        fail(.nameTaken(options.name, at: "\(address)"))
    }

    // MARK: Keys

    private func save(_ keyring: Keyring) {
        log.notice(
            "keys changed",
            metadata: [
                "primary": "\(Key.text(of: keyring.primary.id))",
                "count": "\(keyring.keys.count)", "generation": "\(keyring.generation)",
                "retired": "\(keyring.retired.count)",
            ])
        writeKeyFile(keyring)
    }
}
