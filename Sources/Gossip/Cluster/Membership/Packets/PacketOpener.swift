internal import Core

/// Decrypts received packets, drops replays, and makes unknown senders prove their instance.
struct PacketOpener: Sendable {
    /// Limits the number of challenges per second.
    private struct ChallengeBudget: Sendable {
        private var second: Int64 = -1
        private var used = 0

        mutating func spend(now: Instant) -> Bool {
            let second = now.nanoseconds / 1_000_000_000
            if second != self.second {
                self.second = second
                used = 0
            }
            used += 1
            return used <= GossipLimits.challengesPerSecondMax
        }
    }

    private var cipher: PacketCipher
    private let challenge: Challenge
    private var challengeBudget = ChallengeBudget()
    /// The content of the packet that was opened last. The buffer is reused.
    private(set) var plain: [UInt8] = []
    /// The last packet that this node could not open, because it lacks the key or belongs to
    /// another cluster.
    private(set) var foreign: (address: Address, keyID: UInt32)?

    init(cipher: PacketCipher, using generator: inout Randomness) {
        self.cipher = cipher
        challenge = Challenge(using: &generator)
    }

    /// Opens a packet into `plain` and identifies its sender.
    mutating func open(
        _ packet: RawSpan, from address: Address, isStream: Bool, max: Int,
        detector: inout FailureDetector, node: inout MembershipState
    ) -> OpenedPacket {
        node.counters[.packetsReceived] += 1
        node.counters[.packetBytesReceived] += packet.byteCount
        guard packet.byteCount <= max, let header = PacketHeader(packet: packet) else {
            switch PacketHeader.version(of: packet) {
            case nil, PacketHeader.version: node.counters[.packetsMalformed] += 1
            // The shell has already answered the notices of this cluster.
            case VersionNotice.packetVersion: node.counters[.packetsForeign] += 1
            default: node.counters[.packetsOtherVersion] += 1
            }
            return .dropped
        }
        let place = node.peers.position(of: header.sender)
        let peerInstance = place.map { node.peers.all[$0].instance }
        let isKnownInstance = peerInstance == header.instance
        // Replays are dropped before they cost a decryption. A packet with this node's own id is a
        // replay too.
        if (isKnownInstance
            && place.map { node.peers.all[$0].window.isFresh(header.sequence) } == false)
            || (header.sender == node.id && header.instance <= node.table.ownIncarnation.instance)
        {
            node.counters[.packetsReplayed] += 1
            return .dropped
        }
        guard let key = node.keyring.key(header.keyID), cipher.open(packet, key: key, into: &plain)
        else {
            node.counters[.packetsForeign] += 1
            foreign = (address, header.keyID)
            return .dropped
        }
        var source = PacketSource(
            id: header.sender, instance: header.instance, sequence: header.sequence,
            address: address, keyID: header.keyID, byteCount: packet.byteCount, isStream: isStream,
            isProven: false)
        let position = node.table.position(of: header.sender)
        let tableInstance = position.map { node.table.entries[$0].member.incarnation.instance }
        let known = Swift.max(peerInstance ?? 0, tableInstance ?? 0)
        if let place, isKnownInstance, header.instance == known {
            node.peers.recordPacket(header.sequence, at: place, now: node.now)
            source.isProven = true
        } else if tableInstance == header.instance, header.instance == known,
            header.sender != node.id
        {
            // Other members have verified this instance, and sent its record to this node.
            admit(source, proven: nil, node: &node)
            source.isProven = true
        } else if let unproven = verifyInstance(
            &source, known: known, detector: &detector, node: &node)
        {
            return unproven
        }
        if source.isProven, let position, node.table.entries[position].refused != nil {
            detector.discardRefusal(position, node: &node)
        }
        return .source(source)
    }

    /// Checks whether an unknown instance proves itself, by a cookie that this node sent to its
    /// address or by the token of a ping. Returns nil if the packet may be processed within the
    /// limits of `isProven`.
    private mutating func verifyInstance(
        _ source: inout PacketSource, known: UInt64, detector: inout FailureDetector,
        node: inout MembershipState
    ) -> OpenedPacket? {
        let first: Message
        var stated: Address? = source.address
        var pingToken: UInt64?
        do {
            let plain = self.plain
            var reader = WireReader(plain.span.bytes)
            first = try Message(from: &reader)
            // A stream has a port of its own, so the address on which the sender listens is read
            // from the sender's record.
            if case .proof = first, source.isStream {
                stated = try Self.address(of: source.id, in: &reader)
            } else if case .proof = first, reader.remaining > 0,
                case .ping(let token, _, _, _) = try Message(from: &reader)
            {
                pingToken = token
            }
        } catch {
            node.counters[.packetsUndecodable] += 1
            return .dropped
        }
        switch first {
        case .challenge:
            return nil
        case .proof(let cookie)
        where (source.instance >= known || node.holder(of: source, at: stated) != nil)
            && challenge.accepts(
                cookie, from: source.id, instance: source.instance, at: source.address,
                now: node.now):
            if source.id == node.id {
                sendNameInUse(source, holder: node.own.address, pingToken: pingToken, node: &node)
                return .dropped
            }
            if let position = node.holder(of: source, at: stated) {
                sendNameInUse(
                    source, holder: node.table.entries[position].member.address,
                    pingToken: pingToken, node: &node)
                detector.probeUnlessProbing(position, node: &node)
                return .dropped
            }
            // A stream proves the instance, but not an address that can receive datagrams.
            admit(source, proven: source.isStream ? nil : source.address, node: &node)
            source.isProven = true
            return nil
        case .ack(let token, _)
        where source.instance >= known && source.id != node.id
            && isExpected(token, from: source, node: &node)
            && node.holder(of: source, at: stated) == nil:
            admit(source, proven: source.address, node: &node)
            source.isProven = true
            return nil
        default:
            return makeChallenge(for: source, known: known, stated: stated, node: &node)
        }
    }

    /// Asks the sender of a packet to prove its instance, if the budget allows that.
    private mutating func makeChallenge(
        for source: PacketSource, known: UInt64, stated: Address?, node: inout MembershipState
    ) -> OpenedPacket {
        if source.instance < known { node.counters[.packetsFormerInstance] += 1 }
        node.counters[.packetsUnproven] += 1
        guard challengeBudget.spend(now: node.now) else {
            node.counters[.challengesRefused] += 1
            return .dropped
        }
        node.counters[.challengesSent] += 1
        let cookie = challenge.cookie(
            for: source.id, instance: source.instance, at: source.address, now: node.now)
        // The sender must not choose a later instance if another live member has its name. It
        // will be notified of that member instead.
        let isBehind = source.instance < known && node.holder(of: source, at: stated) == nil
        return .unproven(
            source,
            .challenge(
                cookie: cookie, sequence: source.sequence,
                knownInstance: isBehind ? known : 0))
    }

    private func isExpected(_ token: UInt64, from source: PacketSource, node: inout MembershipState)
        -> Bool
    {
        source.isStream
            ? node.outgoing.requests.contains { $0.token == token && $0.to == source.address }
            : node.outgoing.pings.expects(token, from: source.address)
    }

    private func admit(_ source: PacketSource, proven: Address?, node: inout MembershipState) {
        node.peers.put(
            source.id,
            Peers.Peer(
                instance: source.instance, window: ReplayWindow(startingAt: source.sequence),
                lastReceived: node.now, proven: proven))
    }

    /// Notifies a node that wants to join that its name is in use, and at which address. The reply
    /// contains the token of that node's ping, because the node ignores it otherwise.
    private func sendNameInUse(
        _ source: PacketSource, holder: Address, pingToken token: UInt64?,
        node: inout MembershipState
    ) {
        guard !source.isStream, let token else { return }
        var packet = OutgoingPacket(
            to: source.address, message: .ack(token: token, hash: node.table.hash),
            keyID: source.keyID,
            carriesNews: false)
        packet.second = .nameInUse(at: holder)
        node.enqueue(packet)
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
}

/// The result of opening a sealed packet.
enum OpenedPacket {
    case dropped
    case source(PacketSource)
    /// The sender's instance is unknown, so it must receive this challenge.
    case unproven(PacketSource, Message)
}

/// The sender of a packet, what is proven about it, and how to answer it.
struct PacketSource {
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
