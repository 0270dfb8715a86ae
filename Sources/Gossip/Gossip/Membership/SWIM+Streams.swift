public import Core

// Passes each message of a stream to the part of the protocol that handles it.
extension SWIM {
    // MARK: Requests of this node

    /// Ends a request that failed or received no answer in time.
    ///
    /// - Parameter isRefused: whether the other machine reported that no process listens on the
    ///   port.
    public mutating func requestFailed(_ id: UInt32, isRefused: Bool, now: Instant) {
        begin(now)
        defer { end() }
        guard let request = node.outgoing.removeRequest(id) else { return }
        conclude(request, isAlive: false, isRefused: isRefused)
    }

    public mutating func receive(reply: RawSpan, to id: UInt32, now: Instant) {
        begin(now)
        defer { end() }
        guard let request = node.outgoing.requests.first(where: { $0.id == id }) else { return }
        let opened = opener.open(
            reply, from: request.to, isStream: true, max: GossipLimits.frameBytesMax,
            detector: &detector, node: &node)
        node.outgoing.requests.removeAll { $0.id == id }
        guard case .source(let source) = opened else {
            conclude(request, isAlive: false, isRefused: false)
            return
        }
        let plain = opener.plain
        var reader = WireReader(plain.span.bytes)
        do throws(WireError) {
            let first = try Message(from: &reader)
            if case .challenge(let cookie, _, let known) = first {
                answerChallenge(of: request, cookie: cookie, knownInstance: known)
                return
            }
            guard case .ack(request.token, let hash) = first, source.isProven,
                request.target == nil || request.target == source.id
            else {
                conclude(request, isAlive: false, isRefused: false)
                return
            }
            node.peers.update(source.id) { $0.proven = request.to }
            recordAck(from: source.id)
            conclude(request, isAlive: true, isRefused: false)
            while reader.remaining > 0 {
                handleReplyPart(try Message(from: &reader), inReplyTo: request, from: source)
            }
            if request.kind == .table {
                node.concludeJoin()
            } else {
                tableSync.compareHash(hash, with: source, node: &node)
            }
        } catch {
            node.counters.packetsUndecodable += 1
        }
    }

    private mutating func handleReplyPart(
        _ message: Message, inReplyTo request: StreamRequest, from source: PacketSource
    ) {
        switch message {
        case .table(let members) where request.kind == .table:
            for member in members { apply(member, from: source.id) }
        case .keyAnswer(request.token, let answer):
            keyManager.handleAnswer(answer, from: source.id, node: &node)
        case .keys(let keys, let generation):
            keyManager.adopt(keys, generation: generation, node: &node)
        case .suspect(node.id, let incarnation, let accuser):
            applySuspect(node.id, incarnation, by: accuser, from: source.id)
        case .failed(node.id, let incarnation, let accuser):
            applyFailed(node.id, incarnation, by: accuser)
        case .table, .keyAnswer, .suspect, .failed:
            break  // The message belongs to another request, or is about another member.
        case .ping, .ack, .pingRequest, .relayedAck, .nack, .record, .left, .challenge, .proof,
            .leave, .leaveAck, .announcement, .message, .digest, .entries, .pull,
            .tableExchangeNeeded, .keyOrder, .nameInUse:
            break
        }
    }

    private mutating func conclude(_ request: StreamRequest, isAlive: Bool, isRefused: Bool) {
        switch request.kind {
        case .probe(let token):
            detector.concludeStreamProbe(token, isAlive: isAlive, isRefused: isRefused, node: &node)
        // These are repeated with the next regular retry.
        case .table, .message, .keyOrder:
            break
        }
    }

    /// Handles a challenge by a node that does not know this instance: repeats the request once,
    /// with the cookie.
    private mutating func answerChallenge(
        of request: StreamRequest, cookie: UInt64, knownInstance: UInt64
    ) {
        guard !request.isRetry else { return }
        if knownInstance >= node.table.ownIncarnation.instance {
            node.adoptInstance(after: knownInstance)
        }
        node.request(request.to, target: request.target, request.kind, cookie: cookie)
    }

    // MARK: Requests of other nodes

    /// Handles a request that arrived by stream. Returns true if `reply` contains the answer to
    /// send. If it returns false, the stream must be closed without an answer.
    public mutating func receive(
        request: RawSpan, from address: Address, now: Instant, into reply: inout [UInt8]
    ) -> Bool {
        begin(now)
        defer { end() }
        // The cookie is tied to the host without a port, because the sender returns it on a new
        // stream from another port.
        let host = Address(high: address.high, low: address.low, port: 0)
        switch opener.open(
            request, from: host, isStream: true, max: GossipLimits.frameBytesMax,
            detector: &detector, node: &node)
        {
        case .dropped:
            return false
        case .unproven(let source, let challenge):
            return packetWriter.sealReply(
                CollectionOfOne(challenge), to: source, into: &reply, node: &node)
        case .source(let source):
            guard source.isProven else { return false }
            return answerRequest(from: source, into: &reply)
        }
    }

    private mutating func answerRequest(from source: PacketSource, into reply: inout [UInt8])
        -> Bool
    {
        let plain = opener.plain
        var reader = WireReader(plain.span.bytes)
        do throws(WireError) {
            var first = try Message(from: &reader)
            if case .proof = first { first = try Message(from: &reader) }
            guard case .ping(let token, let target, _, _) = first,
                target == nil || target == node.id
            else { return false }
            var replies: [Message] = []
            while reader.remaining > 0 {
                if let answer = answer(to: try Message(from: &reader), source) {
                    replies.append(answer)
                }
            }
            replies.insert(.ack(token: token, hash: node.table.hash), at: 0)
            if let part = accusation(against: source.id) { replies.append(part) }
            return packetWriter.sealReply(replies, to: source, into: &reply, node: &node)
        } catch {
            node.counters.packetsUndecodable += 1
            return false
        }
    }

    private mutating func answer(to message: Message, _ source: PacketSource) -> Message? {
        switch message {
        case .record(let member):
            apply(member, from: source.id)
            return nil
        case .table(let members):
            for member in members { apply(member, from: source.id) }
            return .table(node.table.entries.map(\.member))
        case .message(let bytes):
            node.emit(.message(bytes, from: source.id))
            return nil
        case .keyOrder(let token, let order):
            return .keyAnswer(token: token, keyManager.carryOut(order, node: &node))
        case .ping, .ack, .pingRequest, .relayedAck, .nack, .suspect, .failed, .left, .challenge,
            .proof, .leave, .leaveAck, .announcement, .digest, .entries, .pull,
            .tableExchangeNeeded, .keys, .keyAnswer, .nameInUse:
            return nil
        }
    }

    private func accusation(against id: NodeID) -> Message? {
        guard let member = node.table[id]?.member else { return nil }
        switch member.status {
        case .alive, .left: return nil
        case .suspect: return .suspect(id, member.incarnation, by: node.id)
        case .failed: return .failed(id, member.incarnation, by: node.id)
        }
    }
}
