internal import Core
internal import Logging
internal import NIOCore

/// Carries out the events of `SWIM` and the effects of `ViewMachine`.
extension GossipDriver {
    // MARK: Membership

    /// How long a new node repeats its attempt to join if its name seems to be in use. A node that
    /// was killed keeps its name until the other members consider it failed.
    private static let nameTakenMax = Duration.seconds(10)

    func handle(_ event: GossipEvent, now: Instant) {
        switch event {
        case .member(let member, let was):
            publisher.isChanged = true
            viewInputs.append(.member(member, receivedAt: swim.lastReceived(member.id)))
            publisher.events.append(.member(ClusterMember(member), was: was))
            statusLog.logStatus(of: member, was: was, driver: self)
            let isNameNew = was == nil && remember([member.name])
            if isNameNew || member.status == .alive && was != .alive {
                discovery.savePeers(hasNewNames: isNameNew, driver: self)
            }
            if member.status.isPresent, was?.isPresent != true {
                keys.sendRetiredKeys(to: member.id, now: now, driver: self)
                sendMissingNames(to: [member.id], now: now)
            }
        case .refused(let id):
            viewInputs.append(.refused(id))
        case .forgotten(let id):
            publisher.isChanged = true
            viewInputs.append(.forgotten(id))
            publisher.events.append(.forgotten(id))
        case .joined:
            publisher.isChanged = true
            nameTaken = nil
            if !swim.own.address.isLoopback { discovery.home = swim.own.address }
            log.info("joined", metadata: ["members": "\(swim.table.presentCount)"])
        case .isolated(let isIsolated):
            publisher.isChanged = true
            publisher.events.append(.isolated(isIsolated))
            if isIsolated {
                log.error("isolated", metadata: ["reason": "no other node answers this one"])
            } else {
                log.notice("heard again")
            }
        case .announcement(let bytes, let source):
            handleBroadcast(bytes, from: source, now: now)
        case .message(let bytes, let source):
            handleMessage(bytes, from: source)
        case .seedsDue:
            discovery.contactSeeds(now, driver: self)
        case .leaveDone(let missing):
            finishDeparture(missing: missing)
        case .nameTaken(let address):
            handleNameTaken(by: address, now: now)
        case .keyring(let keyring):
            publisher.isChanged = true
            keys.saveKeys(keyring, driver: self)
        case .keyOperation(let report):
            keys.finishChange(.success(report))
        }
    }

    /// Reports changes of this node's own record, for which the membership machine emits no event.
    func reportOwnRecord(_ now: Instant) {
        let own = swim.own
        guard own.incarnation != reportedOwn.incarnation || own.status != reportedOwn.status else {
            return
        }
        viewInputs.append(.member(own, receivedAt: now))
        publisher.events.append(.member(ClusterMember(own), was: reportedOwn.status))
        reportedOwn = own
        publisher.isChanged = true
        store.save(instance: own.incarnation.instance)
    }

    private func handleMessage(_ bytes: [UInt8], from source: NodeID) {
        switch Envelope(bytes) {
        case .view(let body):
            guard let message = try? ViewMessage(decoding: body.span.bytes) else { return }
            viewInputs.append(.message(message, from: source))
        case .retiredKeys(let keys):
            swim.merge(keys)
        case .names(let names):
            if remember(names) { discovery.savePeers(hasNewNames: true, driver: self) }
        case .announcement, .dismissal, .drain, nil:
            break
        }
    }

    private func handleBroadcast(_ bytes: [UInt8], from source: NodeID, now: Instant) {
        switch Envelope(bytes) {
        case .announcement(let text):
            publisher.events.append(.announcement(text, from: source))
        case .dismissal(let id, let instance):
            dismiss(id, instance: instance, now: now)
        case .drain(let id, let instance):
            drain(id, instance: instance, now: now)
        case .view, .retiredKeys, .names, nil:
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
        publisher.events.append(.dismissed(id))
    }

    /// Starts to drain this node if the order is for its current instance. An operator requested
    /// it, at this node or another. The node stays in this state until it restarts.
    func drain(_ id: NodeID, instance: UInt64, now: Instant) {
        guard id == swim.own.id, swim.own.incarnation.instance == instance,
            swim.own.metadata.state != .draining
        else { return }
        log.notice("draining", metadata: ["reason": "requested by an operator or a scaler"])
        var metadata = swim.own.metadata
        metadata.state = .draining
        swim.update(metadata, now: now)
    }

    private func handleNameTaken(by address: Address, now: Instant) {
        let since = nameTaken?.since ?? now
        if nameTaken == nil {
            log.warning(
                "name taken", metadata: ["node": "\(options.name)", "by": "\(address)"])
        }
        if nameTaken?.by != address { publisher.isChanged = true }
        nameTaken = (address, since)
        // If this node was a member before, another node can only have taken its name because the
        // members considered this node failed. That node is a member now, and two nodes can't have
        // the same name.
        guard swim.hasJoined || since.duration(to: now) >= Self.nameTakenMax else { return }
        fail(.nameTaken(options.name, at: "\(address)"))
    }

    // MARK: Views

    func runViews(_ now: Instant) {
        var index = 0
        while index < viewInputs.count {
            let input = viewInputs[index]
            index += 1
            for effect in views.handle(input, now: now, using: &generator) {
                carryOut(effect, now: now)
            }
        }
        viewInputs.removeAll(keepingCapacity: true)
    }

    private func carryOut(_ effect: ViewEffect, now: Instant) {
        switch effect {
        case .persist(let promises, let token):
            persist(promises, token: token)
        case .send(let message, let target):
            messages.send(Envelope.view(message.encode()).bytes, to: target, by: &swim, now: now)
        case .install(let view):
            publisher.isChanged = true
            publisher.events.append(.installed(view))
            swim.viewInstalled(view, now: now)
            let servers = view.servers.count { $0.state == .serving }
            var metadata: Logger.Metadata = [
                "number": "\(view.number)", "servers": "\(view.servers.count)",
                "serving": "\(servers)", "voters": "\(view.voters.members.count)",
            ]
            if let casting = view.voters.casting { metadata["casting"] = "\(name(of: casting))" }
            log.info("view installed", metadata: metadata)
            firstView?.succeed()
            firstView = nil
        case .majority(let sees):
            publisher.isChanged = true
            publisher.events.append(.majority(sees))
            log.log(level: sees ? .info : .warning, "majority", metadata: ["seen": "\(sees)"])
        case .foreign(let lineage, let source):
            statusLog.rejections.foreign(name(of: source), lineage: lineage)
        case .opposed(let number, let voter):
            log.debug(
                "view opposed", metadata: ["number": "\(number)", "by": "\(name(of: voter))"])
        case .adoptNewerInstance(let instance):
            log.notice("instance number raised", metadata: ["after": "\(instance)"])
            swim.adoptNewerInstance(instance, now: now)
        case .refounded(let number):
            log.warning(
                "cluster founded anew",
                metadata: [
                    "reason": "the other voters were launched servers that have ended",
                    "after": "\(number)",
                ])
        case .recovery(let result):
            finishRecovery(result.mapError { $0 })
        case .recovered(let number):
            log.warning("cluster recovered", metadata: ["after": "\(number)"])
        case .shutOut(let promises):
            stopAsShutOut(storing: promises)
        case .votingDisabled:
            log.error(
                "no more a voter",
                metadata: ["reason": "promises can't be written to the state directory"])
            // The other voters see from the missing disk id that they need another voter.
            offerVote(disk: 0, now: now)
        case .offer(let disk):
            log.debug("vote", metadata: ["offered": "\(disk != 0)"])
            offerVote(disk: disk, now: now)
        }
    }

    private func offerVote(disk: UInt64, now: Instant) {
        var metadata = swim.own.metadata
        metadata.disk = disk
        swim.update(metadata, now: now)
    }

    private func persist(_ promises: Promises, token: UInt64) {
        let state = store.directory
        store.promisesInMemory = promises
        guard state != nil || store.queue.isHeld else {
            viewInputs.append(.persisted(token: token))
            return
        }
        store.queue.write(.promises) {
            try state?.save(promises)
        } report: { error in
            if let error {
                self.log.error("promises not written", metadata: ["reason": "\(error)"])
            }
            self.input { _ in
                self.viewInputs.append(error == nil ? .persisted(token: token) : .persistFailed)
            }
        }
    }
}

/// Passes an operator's recovery to the view machine, and ends a node that was left out of one.
extension GossipDriver {
    /// How long a node that is shut out waits for its disk. Without the record, its next start ends too.
    private static let lastWriteMax = TimeAmount.seconds(5)

    func recover(without lost: Set<NodeID>, promise: EventLoopPromise<View>) {
        guard recovery == nil else { return promise.fail(RecoveryRefusal.busy) }
        recovery = promise
        input { _ in viewInputs.append(.recover(lost: lost)) }
    }

    func finishRecovery(_ result: Result<View, any Error>) {
        recovery?.completeWith(result)
        recovery = nil
    }

    func stopAsShutOut(storing promises: Promises) {
        log.warning("fenced", metadata: ["reason": "the cluster was recovered without this node"])
        guard let state = store.directory else { return fail(.shutOut) }
        eventLoop.scheduleTask(in: Self.lastWriteMax) { [fail] in fail(.shutOut) }
        store.queue.write(.promises) {
            try state.save(promises)
        } report: { [fail] _ in
            fail(.shutOut)
        }
    }
}
