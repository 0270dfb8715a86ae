public import Core

// Passes each message of a datagram to the part of the protocol that handles it.
extension SWIM {
    /// Handles a datagram. It may contain anything.
    public mutating func receive(_ packet: RawSpan, from address: Address, now: Instant) {
        begin(now)
        defer { end() }
        switch opener.open(
            packet, from: address, isStream: false, max: GossipLimits.packetBytesMax,
            detector: &detector, node: &node)
        {
        case .dropped:
            return
        case .source(let source):
            process(source)
        case .unproven(let source, let challenge):
            // The challenge must not be larger than the packet that it answers, so that forged
            // sender addresses can't amplify traffic. It has 17 bytes and a varint.
            guard case .challenge(_, _, let instance) = challenge,
                source.byteCount >= PacketHeader.overheadBytes + 17 + (instance == 0 ? 1 : 10)
            else { return }
            node.enqueue(
                OutgoingPacket(
                    to: address, message: challenge, keyID: source.keyID, carriesNews: false))
        }
    }

    /// Handles the messages of an opened datagram one after the other.
    private mutating func process(_ source: PacketSource) {
        let plain = opener.plain
        var reader = WireReader(plain.span.bytes)
        do throws(WireError) {
            while reader.remaining > 0 {
                let message = try Message(from: &reader)
                handle(message, from: source)
            }
        } catch {
            node.counters.packetsUndecodable += 1
        }
        keyManager.sendKeysIfPrimaryDiffers(source, node: &node)
    }

    private mutating func handle(_ message: Message, from source: PacketSource) {
        if case .challenge(let cookie, let sequence, let knownInstance) = message {
            handleChallenge(
                cookie: cookie, sequence: sequence, knownInstance: knownInstance, from: source)
            return
        }
        guard source.isProven else { return }
        switch message {
        case .ping(let token, let target, _, let introduces):
            guard target == nil || target == node.id else { return }
            answerPing(token, introduces: introduces, source: source)
        case .ack(let token, let hash):
            handleAck(token, hash: hash, from: source)
        case .pingRequest(let token, let target):
            relays.startRelay(token, target: target, for: source, node: &node)
        case .relayedAck(let token):
            handleRelayed(token, isAck: true, from: source)
        case .nack(let token):
            handleRelayed(token, isAck: false, from: source)
        case .record(let member):
            apply(member, from: source.id)
        case .suspect(let id, let incarnation, let accuser):
            applySuspect(id, incarnation, by: accuser, from: source.id)
        case .failed(let id, let incarnation, let accuser):
            applyFailed(id, incarnation, by: accuser)
        case .left(let id, let incarnation):
            applyLeft(id, incarnation)
        case .leave(let token, let incarnation):
            // Without a record, this node could learn of the member later, and have it fail.
            guard node.table[source.id] != nil else { return }
            applyLeft(source.id, incarnation)
            node.enqueue(
                OutgoingPacket(
                    to: source.address, message: .leaveAck(token: token), keyID: source.keyID,
                    carriesNews: false))
        case .leaveAck(let token):
            leaving?.handleAck(token, from: source.id, node: &node)
        case .announcement(let announcement):
            guard announcement.origin != node.id, let key = node.announcements.add(announcement)
            else {
                return
            }
            node.spread(.announcement(key))
            node.emit(.announcement(announcement.bytes, from: announcement.origin))
        case .message(let bytes):
            node.emit(.message(bytes, from: source.id))
        case .digest(let buckets):
            tableSync.answerDigest(buckets, source: source, node: &node)
        case .entries(let bitmap, let entries):
            tableSync.compare(entries, bitmap: bitmap, source: source, node: &node)
        case .pull(let ids):
            tableSync.answerPull(ids, source: source, node: &node)
        case .tableExchangeNeeded:
            guard node.isTrusted(source) else { return }
            node.requestTable(from: source.address, target: source.id)
        case .keys(let keys, let generation):
            keyManager.handleKeys(keys, generation: generation, from: source, node: &node)
        case .nameInUse(let address):
            if nameConflict.isNameLost(by: source, packet: opener.plain, node: &node) {
                node.emit(.nameTaken(by: address))
            }
        case .challenge, .proof, .table, .keyOrder, .keyAnswer:
            break
        }
    }

    /// Sends an ack. It contains further messages only if the sender's address is trusted, so that
    /// forged addresses can't amplify traffic.
    private mutating func answerPing(_ token: UInt64, introduces: Bool, source: PacketSource) {
        // If the packet is not sealed with this node's primary key, the sender may not have that
        // key. It must not add this node as a member, since it could not open its packets.
        let isTrusted =
            node.isTrusted(source)
            && (node.join.hasJoined || source.keyID == node.keyring.primary.id)
        var packet = OutgoingPacket(
            to: source.address, recipient: source.id,
            message: .ack(token: token, hash: node.table.hash), keyID: source.keyID)
        if introduces, isTrusted { packet.second = .record(node.own) }
        packet.carriesNews = isTrusted
        node.enqueue(packet)
    }

    mutating func handleAck(_ token: UInt64, hash: UInt64, from source: PacketSource) {
        guard let ping = node.outgoing.pings.close(token, from: source.address) else { return }
        guard ping.target == nil || ping.target == source.id else { return }
        // The token was sent only to that address, so the sender can receive packets there.
        node.peers.update(source.id) { $0.proven = source.address }
        recordAck(from: source.id)
        if let position = node.table.position(of: source.id) {
            let sample = ping.at.duration(to: node.now)
            node.table.annotate(position) { $0.roundTrip.add(sample) }
        }
        detector.concludeAlive(source.id)
        if case .relay(let token) = ping.purpose { relays.forwardAck(token, node: &node) }
        node.requestWholeRecord(of: source)
        tableSync.compareHash(hash, with: source, node: &node)
    }

    private mutating func handleRelayed(_ token: UInt64, isAck: Bool, from source: PacketSource) {
        guard let target = detector.target(ofProbe: token) else { return }
        recordAck(from: source.id)
        if isAck {
            detector.concludeAlive(target)
        } else {
            detector.recordNack(token)
        }
    }

    /// Records that a member answered, so other members receive this node's packets.
    mutating func recordAck(from id: NodeID) {
        detector.isolation.recordAck(node: &node)
        nameConflict.recordAck()
        refuter.countForRevival(id, node: &node)
    }

    /// Handles a challenge by a node that does not know this instance. This node answers only if it
    /// sent the packet that the challenge refers to.
    private mutating func handleChallenge(
        cookie: UInt64, sequence: UInt64, knownInstance: UInt64, from source: PacketSource
    ) {
        guard let ping = node.outgoing.pings.close(sequence: sequence, from: source.address) else {
            return
        }
        guard knownInstance >= node.table.ownIncarnation.instance else {
            node.outgoing.cookies.add(cookie, from: source.address, now: node.now)
            // An ack of the original ping may still arrive, so the new ping has the same purpose.
            var again = node.ping(
                source.address, target: ping.target, introduces: ping.target == nil,
                for: ping.purpose)
            again.cookie = cookie
            again.keyID = source.keyID
            again.carriesNews = source.keyID == node.keyring.primary.id
            if again.carriesNews { again.second = .record(node.own) }
            node.enqueue(again)
            return
        }
        // This node's clock was set back. It chooses an instance later than the one that the
        // cluster remembers.
        node.adoptInstance(after: knownInstance)
        node.contact(source.address, target: ping.target)
    }
}
