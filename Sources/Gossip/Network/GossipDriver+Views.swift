internal import Core
internal import Logging
internal import NIOCore

/// Carries out the effects of the view machine, and informs subscribers.
extension GossipDriver {
    /// The number of stream requests that long messages may use. The rest is reserved for probes
    /// and tables.
    private static let messagesUnderWayMax = 16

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
            send(Envelope.view(message.encode()).bytes, to: target, now: now)
        case .install(let view):
            isChanged = true
            clusterEvents.append(.installed(view))
            if swim.own.metadata.lineage != view.lineage {
                var metadata = swim.own.metadata
                metadata.lineage = view.lineage
                swim.update(metadata, now: now)
            }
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
            isChanged = true
            clusterEvents.append(.majority(sees))
            log.log(level: sees ? .info : .warning, "majority", metadata: ["seen": "\(sees)"])
        case .foreign(let lineage, let source):
            complaints.foreign(name(of: source), lineage: lineage)
        case .opposed(let number, let voter):
            log.debug(
                "view opposed", metadata: ["number": "\(number)", "by": "\(name(of: voter))"])
        case .outlive(let instance):
            log.notice("a later life begins", metadata: ["after": "\(instance)"])
            swim.outlive(instance, now: now)
        case .refounded(let number):
            log.warning(
                "cluster founded anew",
                metadata: [
                    "reason": "the servers that decided with this node have ended",
                    "after": "\(number)",
                ])
        case .muted:
            log.error(
                "no more a voter", metadata: ["reason": "the state directory takes no promises"])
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
        guard let state else {
            viewInputs.append(.persisted(token: token))
            return
        }
        disk.write(.promises) {
            try state.save(promises)
        } report: { error in
            if let error {
                self.log.error("promises not written", metadata: ["reason": "\(error)"])
            }
            self.input { _ in
                self.viewInputs.append(error == nil ? .persisted(token: token) : .persistFailed)
            }
        }
    }

    /// Sends a message at once if it fits into a datagram. Longer ones wait until a stream request
    /// is available.
    private func send(_ bytes: [UInt8], to target: NodeID, now: Instant) {
        guard bytes.count > GossipLimits.datagramMessageBytesMax else {
            swim.send(bytes, to: target, now: now)
            return
        }
        guard waitingMessages.count < GossipLimits.waitingMessagesMax else { return }
        waitingMessages.append((bytes, target))
    }

    func sendWaiting(_ now: Instant) {
        let room = Self.messagesUnderWayMax - swim.requestsUnderWay
        guard room > 0, !waitingMessages.isEmpty else { return }
        for message in waitingMessages.prefix(room) {
            swim.send(message.bytes, to: message.target, now: now)
        }
        waitingMessages.removeFirst(min(room, waitingMessages.count))
    }

    // MARK: Subscribers

    func publish() {
        guard isChanged || !clusterEvents.isEmpty else { return }
        if isChanged {
            isChanged = false
            snapshot = presentSnapshot()
            cell.set(snapshot)
        }
        let update = ClusterUpdate(
            snapshot: snapshot, events: clusterEvents, keyring: swim.keyring)
        clusterEvents.removeAll(keepingCapacity: true)
        subscriptions.removeAll(where: \.isOver)
        for subscription in subscriptions { subscription.deliver(update) }
    }

    func add(_ subscription: ClusterSubscription) {
        guard !isClosed else { return }
        publish()
        subscriptions.append(subscription)
        subscription.deliver(ClusterUpdate(snapshot: snapshot, events: [], keyring: swim.keyring))
    }

    private func presentSnapshot() -> ClusterSnapshot {
        ClusterSnapshot(
            cluster: options.cluster, own: ClusterMember(swim.own),
            members: swim.table.entries.map { ClusterMember($0.member) }
                .sorted { $0.name < $1.name },
            view: views.installed, seesMajority: views.seesMajority,
            isIsolated: swim.isIsolated, hasJoined: swim.hasJoined,
            isLeaving: departure != nil || swim.leaving != nil,
            isKeyFileStale: swim.isKeyFileStale, nameTakenBy: nameTakenBy,
            seedFindings: inquiry.findings, isUnreached: isUnreached)
    }
}
