public import Core

/// Makes the tables of two members equal.
///
/// Every ping and ack contains a hash of the sender's table. If the hashes differ, the sender of the
/// ping sends the hashes of its 32 buckets. The other member replies with its entries in the buckets
/// that differ, and both send each other the missing records. If many entries differ, the members
/// exchange whole tables by stream.
struct TableSync: Sendable {
    /// A synchronisation with a member whose table hash differs from this node's. This node sends
    /// it a digest.
    private struct Sync: Sendable {
        let target: NodeID
        let hash: UInt64
        var triesLeft: Int
        var next: Instant
    }

    private var sync: Sync?
    private var lastSync = Instant.origin
    /// When the next regular exchange of whole tables is due.
    private(set) var nextExchange: Instant

    init(firstExchange: Instant) { nextExchange = firstExchange }

    var deadline: Instant { min(nextExchange, sync?.next ?? .never) }

    /// Compares this node's table hash with the one in an ack.
    mutating func compareHash(
        _ hash: UInt64, with source: PacketSource, node: inout MembershipState
    ) {
        guard let member = node.table[source.id]?.member, member.status.isPresent else { return }
        guard hash != node.table.hash else {
            sync = nil
            node.concludeJoin()
            return
        }
        guard node.now >= lastSync.advanced(by: node.timing.sync) else { return }
        lastSync = node.now
        // A stream takes a second longer if its first packet is lost. So other members are tried at
        // the same time, and datagrams too.
        if !node.join.hasJoined { node.requestTable(from: member.address, target: member.id) }
        sync = Sync(
            target: member.id, hash: hash, triesLeft: node.timing.syncTries, next: node.now)
        stepSync(node: &node)
    }

    /// Sends this node's digest, and repeats it until the tables are equal or no tries are left.
    mutating func stepSync(node: inout MembershipState) {
        guard var sync, node.now >= sync.next else { return }
        guard sync.triesLeft > 0, sync.hash != node.table.hash, node.isPresent(sync.target),
            let address = node.table[sync.target]?.member.address
        else {
            self.sync = nil
            return
        }
        node.counters[.syncs] += 1
        sync.triesLeft -= 1
        sync.next = node.now.advanced(by: node.timing.sync)
        self.sync = sync
        var buckets: [UInt32] = []
        buckets.reserveCapacity(MemberTable.bucketsCount)
        for bucket in 0..<MemberTable.bucketsCount { buckets.append(node.table.buckets[bucket]) }
        node.enqueue(OutgoingPacket(to: address, recipient: sync.target, message: .digest(buckets)))
    }

    func answerDigest(_ theirs: [UInt32], source: PacketSource, node: inout MembershipState) {
        guard node.isTrusted(source), theirs.count == MemberTable.bucketsCount else { return }
        var differing: UInt32 = 0
        for bucket in 0..<MemberTable.bucketsCount
        where theirs[bucket] != node.table.buckets[bucket] {
            differing |= 1 << UInt32(bucket)
        }
        guard differing != 0 else { return }
        var byBucket = [[DigestEntry]](repeating: [], count: MemberTable.bucketsCount)
        var total = 0
        for entry in node.table.entries where entry.member.status.isPresent {
            let bucket = MemberTable.bucket(of: entry.member.id)
            guard differing & (1 << UInt32(bucket)) != 0 else { continue }
            byBucket[bucket].append(
                DigestEntry(id: entry.member.id, incarnation: entry.member.incarnation))
            total += 1
        }
        guard total <= GossipLimits.deltaMembersMax else {
            reply(to: source, .tableExchangeNeeded, node: &node)
            return
        }
        var bitmap: UInt32 = 0
        var entries: [DigestEntry] = []
        for bucket in 0..<MemberTable.bucketsCount where differing & (1 << UInt32(bucket)) != 0 {
            if entries.count + byBucket[bucket].count > GossipLimits.entriesPerPacketMax,
                bitmap != 0
            {
                reply(to: source, .entries(bitmap: bitmap, entries), node: &node)
                bitmap = 0
                entries = []
            }
            // A bucket with too many entries for one packet.
            guard byBucket[bucket].count <= GossipLimits.entriesPerPacketMax else {
                reply(to: source, .tableExchangeNeeded, node: &node)
                return
            }
            bitmap |= 1 << UInt32(bucket)
            entries += byBucket[bucket]
        }
        if bitmap != 0 { reply(to: source, .entries(bitmap: bitmap, entries), node: &node) }
    }

    /// Sends the records that the other member lacks, and requests those that this node lacks.
    func compare(
        _ entries: [DigestEntry], bitmap: UInt32, source: PacketSource, node: inout MembershipState
    ) {
        guard node.isTrusted(source) else { return }
        var wanted: [NodeID] = []
        var offered: [NodeID] = []
        var listed = Set<NodeID>(minimumCapacity: entries.count)
        for entry in entries {
            listed.insert(entry.id)
            guard let position = node.table.position(of: entry.id) else {
                wanted.append(entry.id)
                continue
            }
            let known = node.table.entries[position].member
            if entry.incarnation > known.incarnation {
                wanted.append(entry.id)
            } else if known.status == .failed {
                node.contactSoon(position)
            } else if entry.incarnation < known.incarnation || known.status == .left {
                offered.append(entry.id)
            }
        }
        for entry in node.table.entries where entry.member.status.isPresent {
            let id = entry.member.id
            guard bitmap & (1 << UInt32(MemberTable.bucket(of: id))) != 0, !listed.contains(id)
            else { continue }
            offered.append(id)
        }
        for batch in wanted.batches(of: 64) { reply(to: source, .pull(batch), node: &node) }
        if !offered.isEmpty {
            node.enqueue(
                OutgoingPacket(
                    to: source.address, recipient: source.id, records: offered,
                    keyID: source.keyID))
        }
    }

    func answerPull(_ ids: [NodeID], source: PacketSource, node: inout MembershipState) {
        guard node.isTrusted(source), !ids.isEmpty else { return }
        node.enqueue(
            OutgoingPacket(
                to: source.address, recipient: source.id,
                records: Array(ids.prefix(GossipLimits.deltaMembersMax)), keyID: source.keyID))
    }

    private func reply(to source: PacketSource, _ message: Message, node: inout MembershipState) {
        node.enqueue(
            OutgoingPacket(
                to: source.address, recipient: source.id, message: message, keyID: source.keyID))
    }

    /// Exchanges whole tables with one random member. This slow procedure repairs differences that
    /// everything else missed.
    mutating func exchangeTables(node: inout MembershipState) {
        let wait = max(node.timing.pushPull, .seconds(node.table.presentCount))
        nextExchange = node.now.advanced(
            by: node.generator.duration(in: (wait / 2)...(wait * 3 / 2)))
        node.forgetTombstones()
        let chosen = node.chooseMembers(1) { $0.member.status == .alive }
        if let position = chosen.first {
            let member = node.table.entries[position].member
            node.requestTable(from: member.address, target: member.id)
        }
    }
}

/// The id and incarnation of one member, which two nodes compare to find differences.
public struct DigestEntry: Equatable, Sendable {
    public var id: NodeID
    public var incarnation: Incarnation
}
