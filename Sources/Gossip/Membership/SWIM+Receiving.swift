public import Core

/// The sender of a packet, what is proven about it, and how to answer it.
struct Source {
    var id: NodeID
    var instance: UInt64
    var sequence: UInt64
    var address: Address
    /// The key that the packet was sealed with. The answer uses the same key.
    var keyID: UInt32
    var byteCount: Int
    var isStream: Bool
    /// Whether the sender has proven that this instance is running now. Packets of unproven senders
    /// must not change the table.
    var isProven: Bool
}

/// The result of opening a sealed packet.
enum Opened {
    case dropped
    case source(Source)
    /// The sender's instance is unknown, so it must receive this challenge.
    case stranger(Source, Message)
}

extension SWIM {
    /// Handles a datagram. It may contain anything.
    public mutating func receive(_ packet: RawSpan, from address: Address, now: Instant) {
        begin(now)
        defer { end() }
        switch open(packet, from: address, isStream: false, max: GossipLimits.packetBytesMax) {
        case .dropped:
            return
        case .source(let source):
            process(source)
        case .stranger(let source, let challenge):
            // The challenge must not be larger than the packet that it answers, so that forged
            // sender addresses can't amplify traffic. It has 17 bytes and a varint.
            guard case .challenge(_, _, let instance) = challenge,
                source.byteCount >= PacketHeader.overheadBytes + 17 + (instance == 0 ? 1 : 10)
            else { return }
            enqueue(
                Intent(
                    to: address, message: challenge, keyID: source.keyID, carriesNews: false))
        }
    }

    /// Opens a packet into `plain` and identifies its sender.
    mutating func open(
        _ packet: RawSpan, from address: Address, isStream: Bool, max: Int
    ) -> Opened {
        counters.packetsReceived += 1
        counters.bytesReceived += UInt64(packet.byteCount)
        guard packet.byteCount <= max, let header = PacketHeader(packet: packet) else {
            counters.packetsMalformed += 1
            return .dropped
        }
        let place = peers.position(of: header.sender)
        let life = place.map { peers.all[$0].instance }
        let isKnownLife = life == header.instance
        // Replays are dropped before they cost a decryption. A packet with this node's own id is a
        // replay too.
        if (isKnownLife && place.map { peers.all[$0].window.isFresh(header.sequence) } == false)
            || (header.sender == own.id && header.instance <= own.incarnation.instance)
        {
            counters.packetsReplayed += 1
            return .dropped
        }
        guard let key = keyring.key(header.keyID), seal.open(packet, key: key, into: &plain) else {
            counters.packetsForeign += 1
            foreign = (address, header.keyID)
            return .dropped
        }
        var source = Source(
            id: header.sender, instance: header.instance, sequence: header.sequence,
            address: address, keyID: header.keyID, byteCount: packet.byteCount, isStream: isStream,
            isProven: false)
        let position = table.position(of: header.sender)
        let tableInstance = position.map { table.entries[$0].member.incarnation.instance }
        let known = Swift.max(life ?? 0, tableInstance ?? 0)
        if let place, isKnownLife, header.instance == known {
            peers.hear(header.sequence, at: place, now: now)
            source.isProven = true
        } else if tableInstance == header.instance, header.instance == known,
            header.sender != own.id
        {
            // Other members have verified this instance, and sent its record to this node.
            admit(source, proven: nil)
            source.isProven = true
        } else if let stranger = examine(&source, known: known) {
            return stranger
        }
        if source.isProven, let position, table.entries[position].refused != nil {
            forgiveRefusal(position)
        }
        keyUses.note(header.keyID, at: now)
        return .source(source)
    }

    /// Checks whether an unknown instance proves itself, by a cookie that this node sent to its
    /// address or by the token of a ping. Returns nil if the packet may be processed within the
    /// limits of `isProven`.
    private mutating func examine(_ source: inout Source, known: UInt64) -> Opened? {
        let first: Message
        var claimed: Address? = source.address
        var asked: UInt64?
        do {
            let plain = self.plain
            var reader = WireReader(plain.span.bytes)
            first = try Message(from: &reader)
            // A stream has a port of its own, so the address on which the sender listens is read
            // from the sender's record.
            if case .proof = first, source.isStream {
                claimed = try Self.address(of: source.id, in: &reader)
            } else if case .proof = first, reader.remaining > 0,
                case .ping(let token, _, _, _) = try Message(from: &reader)
            {
                asked = token
            }
        } catch {
            counters.packetsUndecodable += 1
            return .dropped
        }
        switch first {
        case .challenge:
            return nil
        case .proof(let cookie)
        where (source.instance >= known || holder(of: source, at: claimed) != nil)
            && challenge.accepts(
                cookie, from: source.id, instance: source.instance, at: source.address, now: now):
            if source.id == own.id {
                answerTwin(source, holder: own.address, asked: asked)
                return .dropped
            }
            if let position = holder(of: source, at: claimed) {
                answerTwin(
                    source, holder: table.entries[position].member.address, asked: asked)
                if !probes.contains(where: { $0.target == source.id }) {
                    startProbe(position, isHinted: true)
                }
                return .dropped
            }
            // A stream proves the instance, but not an address that can receive datagrams.
            admit(source, proven: source.isStream ? nil : source.address)
            source.isProven = true
            return nil
        case .ack(let token, _)
        where source.instance >= known && source.id != own.id
            && isExpected(token, from: source) && holder(of: source, at: claimed) == nil:
            admit(source, proven: source.address)
            source.isProven = true
            return nil
        default:
            if source.instance < known { counters.packetsFormerLife += 1 }
            counters.packetsUnproven += 1
            guard challengeBudget.take(now: now) else {
                counters.challengesRefused += 1
                return .dropped
            }
            counters.challengesSent += 1
            let cookie = challenge.cookie(
                for: source.id, instance: source.instance, at: source.address, now: now)
            // The sender must not choose a later instance if another live member has its name. It
            // will be notified of that member instead.
            let isBehind = source.instance < known && holder(of: source, at: claimed) == nil
            return .stranger(
                source,
                .challenge(
                    cookie: cookie, sequence: source.sequence,
                    knownInstance: isBehind ? known : 0))
        }
    }

    private func isExpected(_ token: UInt64, from source: Source) -> Bool {
        source.isStream
            ? requests.contains { $0.token == token && $0.to == source.address }
            : outstanding.expects(token, from: source.address)
    }

    private mutating func admit(_ source: Source, proven: Address?) {
        peers.put(
            source.id,
            Peer(
                instance: source.instance, window: ReplayWindow(startingAt: source.sequence),
                lastHeard: now, proven: proven))
    }

    /// The address on which a sender listens, according to the record in its packet.
    private static func address(
        of id: NodeID, in reader: inout WireReader
    ) throws(WireError) -> Address? {
        while reader.remaining > 0 {
            switch try Message(from: &reader) {
            case .record(let member) where member.id == id: return member.address
            case .table(let members): return members.first { $0.id == id }?.address
            default: continue
            }
        }
        return nil
    }

    /// Whether an answer to this sender may be larger than the packet that it sent. The method
    /// changes nothing; it is `mutating` so that the compiler does not copy the machine.
    mutating func isTrusted(_ source: Source) -> Bool {
        guard source.isProven else { return false }
        if let position = table.position(of: source.id),
            table.entries[position].member.address == source.address
        {
            return true
        }
        return peers[source.id]?.proven == source.address
    }

    /// Handles the messages of an opened datagram one after the other.
    private mutating func process(_ source: Source) {
        let plain = self.plain
        var reader = WireReader(plain.span.bytes)
        do throws(WireError) {
            while reader.remaining > 0 {
                let message = try Message(from: &reader)
                handle(message, from: source)
            }
        } catch {
            counters.packetsUndecodable += 1
        }
        tellOfKeys(source)
    }

    private mutating func handle(_ message: Message, from source: Source) {
        if case .challenge(let cookie, let sequence, let knownInstance) = message {
            handleChallenge(
                cookie: cookie, sequence: sequence, knownInstance: knownInstance, from: source)
            return
        }
        guard source.isProven else { return }
        switch message {
        case .ping(let token, let target, _, let introduces):
            guard target == nil || target == own.id else { return }
            answerPing(token, introduces: introduces, source: source)
        case .ack(let token, let hash):
            handleAck(token, hash: hash, from: source)
        case .pingRequest(let token, let target):
            startRelay(token, target: target, for: source)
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
        case .goodbye(let token, let incarnation):
            applyLeft(source.id, incarnation)
            enqueue(
                Intent(
                    to: source.address, message: .goodbyeAck(token: token), keyID: source.keyID,
                    carriesNews: false))
        case .goodbyeAck(let token):
            handleGoodbyeAck(token, from: source.id)
        case .announcement(let announcement):
            guard announcement.origin != own.id, let key = announcements.add(announcement) else {
                return
            }
            tell(.announcement(key))
            emit(.announcement(announcement.bytes, from: announcement.origin))
        case .message(let bytes):
            emit(.message(bytes, from: source.id))
        case .digest(let buckets):
            answerDigest(buckets, source: source)
        case .entries(let bitmap, let entries):
            compare(entries, bitmap: bitmap, source: source)
        case .pull(let ids):
            answerPull(ids, source: source)
        case .tableWanted:
            guard isTrusted(source) else { return }
            requestTable(from: source.address, target: source.id)
        case .keys(let keys, let generation):
            take(keys, generation: generation, from: source)
        case .nameInUse(let address):
            if isNameLost(by: source) { emit(.nameTaken(by: address)) }
        case .challenge, .proof, .table, .keyOrder, .keyAnswer:
            break
        }
    }

    /// Sends an ack. It contains further messages only if the sender's address is trusted, so that
    /// forged addresses can't amplify traffic.
    private mutating func answerPing(_ token: UInt64, introduces: Bool, source: Source) {
        // If the packet is not sealed with this node's primary key, the sender may not have that
        // key. It must not add this node as a member, since it could not open its packets.
        let isTrusted = isTrusted(source) && (hasJoined || source.keyID == keyring.primary.id)
        var intent = Intent(
            to: source.address, recipient: source.id,
            message: .ack(token: token, hash: table.hash), keyID: source.keyID)
        if introduces, isTrusted { intent.second = .record(own) }
        intent.carriesNews = isTrusted
        enqueue(intent)
    }

    /// Handles a challenge by a node that does not know this instance. This node answers only if it
    /// sent the packet that the challenge refers to.
    private mutating func handleChallenge(
        cookie: UInt64, sequence: UInt64, knownInstance: UInt64, from source: Source
    ) {
        guard let ping = outstanding.take(sequence: sequence, from: source.address) else { return }
        guard knownInstance >= own.incarnation.instance else {
            cookies.add(cookie, from: source.address, now: now)
            // An ack of the original ping may still arrive, so the new ping has the same purpose.
            var again = self.ping(
                source.address, target: ping.target, introduces: ping.target == nil,
                for: ping.purpose)
            again.cookie = cookie
            again.keyID = source.keyID
            again.carriesNews = source.keyID == keyring.primary.id
            if again.carriesNews { again.second = .record(own) }
            enqueue(again)
            return
        }
        // This node's clock was set back. It chooses an instance later than the one that the
        // cluster remembers.
        beginLife(after: knownInstance)
        contact(source.address, target: ping.target)
    }
}
