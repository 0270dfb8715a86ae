public import Core
internal import Keys

/// Encodes and seals outgoing packets, and fills their free space with news.
struct PacketWriter: Sendable {
    private var cipher: PacketCipher
    /// The content of the current packet. Both buffers are reused from packet to packet.
    private var writer = WireWriter(reserving: GossipLimits.packetBytesMax)
    /// One message, which is added to the packet if it fits.
    private var piece = WireWriter(reserving: GossipLimits.packetBytesMax)

    init(cipher: PacketCipher) { self.cipher = cipher }

    /// Takes the next packet to send. Its sealed bytes replace the content of `buffer`.
    mutating func writeNext(into buffer: inout [UInt8], node: inout MembershipState) -> Outbound? {
        while let packet = node.outgoing.packets.popFirst() {
            guard render(packet, node: &node) else { continue }
            let key = packet.keyID.flatMap { node.keyring.key($0) } ?? node.keyring.primary
            sealContent(with: key, sequence: packet.sequence, into: &buffer, node: &node)
            node.counters[.packetsSent] += 1
            node.counters[.packetBytesSent] += buffer.count
            if let id = packet.request {
                return .request(id: id, to: packet.to, timeout: node.timing.streamTimeout)
            }
            return .datagram(to: packet.to)
        }
        return nil
    }

    mutating func sealReply(
        _ messages: some Sequence<Message>, to source: PacketSource, into reply: inout [UInt8],
        node: inout MembershipState
    ) -> Bool {
        guard let key = node.keyring.key(source.keyID) else { return false }
        writer.removeAll()
        for message in messages { message.encode(into: &writer) }
        sealContent(with: key, sequence: 0, into: &reply, node: &node)
        node.counters[.packetsSent] += 1
        node.counters[.packetBytesSent] += reply.count
        return true
    }

    /// Seals the content of `writer`.
    private mutating func sealContent(
        with key: Key, sequence: UInt64, into buffer: inout [UInt8], node: inout MembershipState
    ) {
        let header = PacketHeader(
            keyID: key.id, sender: node.id, instance: node.table.ownIncarnation.instance,
            sequence: sequence == 0 ? node.outgoing.nextSequence() : sequence)
        cipher.seal(writer.bytes, header: header, key: key, using: &node.generator, into: &buffer)
    }

    /// Writes the packet's content into `writer`. Returns false if it is empty.
    private mutating func render(_ packet: OutgoingPacket, node: inout MembershipState) -> Bool {
        writer.removeAll()
        if let cookie = packet.cookie { Message.proof(cookie: cookie).encode(into: &writer) }
        packet.message?.encode(into: &writer)
        packet.second?.encode(into: &writer)
        guard packet.request == nil else { return true }
        if !packet.records.isEmpty { renderRecords(of: packet, node: &node) }
        guard packet.carriesNews else { return !writer.bytes.isEmpty }
        if let recipient = packet.recipient { renderAccusation(to: recipient, node: &node) }
        if !node.news.isEmpty {
            let limit = node.timing.transmissions(among: node.table.presentCount)
            Self.renderNews(
                &node.news, table: node.table, announcements: node.announcements, limit: limit,
                writer: &writer, piece: &piece)
        }
        return !writer.bytes.isEmpty
    }

    /// Adds as many records as fit. The others go into another packet.
    private mutating func renderRecords(of packet: OutgoingPacket, node: inout MembershipState) {
        for (index, id) in packet.records.enumerated() {
            guard let member = node.table[id]?.member else { continue }
            piece.removeAll()
            Message.record(member).encode(into: &piece)
            guard writer.bytes.count + piece.bytes.count <= GossipLimits.plainBytesMax else {
                var rest = packet
                rest.message = nil
                rest.second = nil
                rest.cookie = nil
                rest.sequence = 0
                rest.records = Array(packet.records[index...])
                node.enqueue(rest)
                return
            }
            writer.raw(piece.bytes)
        }
    }

    /// If the recipient is not alive here, informs it before adding other news
    /// (Lifeguard's buddy system, section IV.C).
    private mutating func renderAccusation(to recipient: NodeID, node: inout MembershipState) {
        // Most members are alive. This check avoids copying their records.
        guard let position = node.table.position(of: recipient),
            node.table.entries[position].member.status != .alive
        else { return }
        let member = node.table.entries[position].member
        let message: Message
        switch member.status {
        case .alive: return
        case .left: message = .left(recipient, member.incarnation)
        case .suspect:
            let accuser = node.table.entries[position].suspicion?.accusers.first ?? node.id
            message = .suspect(recipient, member.incarnation, by: accuser)
        case .failed: message = .failed(recipient, member.incarnation, by: node.id)
        }
        piece.removeAll()
        message.encode(into: &piece)
        guard writer.bytes.count + piece.bytes.count <= GossipLimits.plainBytesMax else { return }
        writer.raw(piece.bytes)
    }

    private static func renderNews(
        _ news: inout Dissemination, table: MemberTable, announcements: Announcements, limit: Int,
        writer: inout WireWriter, piece: inout WireWriter
    ) {
        news.fill(limit: limit) { subject in
            guard let message = message(on: subject, table: table, announcements: announcements)
            else { return .obsolete }
            piece.removeAll()
            message.encode(into: &piece)
            guard writer.bytes.count + piece.bytes.count <= GossipLimits.plainBytesMax else {
                return .full
            }
            writer.raw(piece.bytes)
            return .written
        }
    }

    private static func message(
        on subject: Dissemination.Subject, table: MemberTable, announcements: Announcements
    ) -> Message? {
        switch subject {
        case .member(let id):
            guard let member = table[id]?.member else { return nil }
            switch member.status {
            case .alive: return .record(member)
            // Suspicions are separate items, each with its accuser.
            case .suspect: return nil
            case .failed: return .failed(id, member.incarnation, by: table.own.id)
            case .left: return .left(id, member.incarnation)
            }
        case .suspicion(let id, let accuser):
            guard let member = table[id]?.member, member.status == .suspect else { return nil }
            return .suspect(id, member.incarnation, by: accuser)
        case .announcement(let key):
            return announcements[key].map { .announcement($0) }
        }
    }
}

/// The destination of the bytes that `pollSend` returns.
public enum Outbound: Equatable, Sendable {
    case datagram(to: Address)
    /// A request by stream (TCP): connect, send the frame, wait for one frame, close. The driver
    /// MUST report the result of each request exactly once, at the latest after `timeout`:
    /// `receive(reply:)` or `requestFailed`.
    case request(id: UInt32, to: Address, timeout: Duration)
}
