public import Core

/// The destination of the bytes that `pollSend` returns.
public enum Outbound: Equatable, Sendable {
    case datagram(to: Address)
    /// A request by stream (TCP): connect, send the frame, wait for one frame, close. The driver
    /// MUST report the result of each request exactly once, at the latest after `timeout`:
    /// `receive(reply:)` or `requestFailed`.
    case request(id: UInt32, to: Address, timeout: Duration)
}

/// A packet that waits to be sent. It is encoded only when the shell takes it, so that the news in
/// it is current and nothing is allocated.
struct Intent: Sendable {
    var to: Address
    /// The member that the packet is for, if it is known.
    var recipient: NodeID?
    var message: Message?
    var second: Message?
    /// The members whose records the packet contains.
    var records: [NodeID] = []
    /// Proves this instance to a node that does not know it.
    var cookie: UInt64?
    /// The id of the key to seal with. An answer uses the key of the packet that it answers. Nil
    /// stands for the primary key.
    var keyID: UInt32?
    /// The packet's sequence number, or 0 to choose one when the packet is sent.
    var sequence: UInt64 = 0
    /// Whether news may be added. This is false if the receiver's address is unproven, because the
    /// answer must not be larger than the packet that it answers.
    var carriesNews = true
    /// The id of the stream request; nil for a datagram.
    var request: UInt32?
}

extension SWIM {
    /// Takes the next packet to send. Its sealed bytes replace the content of `buffer`.
    public mutating func pollSend(into buffer: inout [UInt8]) -> Outbound? {
        while let intent = outbox.popFirst() {
            guard render(intent) else { continue }
            let key = intent.keyID.flatMap { keyring.key($0) } ?? keyring.primary
            seal(with: key, sequence: intent.sequence, into: &buffer)
            counters.packetsSent += 1
            counters.bytesSent += UInt64(buffer.count)
            if let id = intent.request {
                return .request(id: id, to: intent.to, timeout: timing.streamTimeout)
            }
            return .datagram(to: intent.to)
        }
        return nil
    }

    mutating func enqueue(_ intent: consuming Intent) {
        if !outbox.append(intent) { counters.outboxOverflows += 1 }
    }

    mutating func nextSequence() -> UInt64 {
        sequence += 1
        return sequence
    }

    /// Seals the content of `writer`.
    mutating func seal(with key: Key, sequence: UInt64, into buffer: inout [UInt8]) {
        keyUses.note(key.id, at: now)
        let header = PacketHeader(
            keyID: key.id, sender: own.id, instance: own.incarnation.instance,
            sequence: sequence == 0 ? nextSequence() : sequence)
        seal.seal(writer.bytes, header: header, key: key, using: &generator, into: &buffer)
    }

    /// Pings an address outside of probes.
    mutating func contact(_ address: Address, target: NodeID?) {
        if let target, let position = table.position(of: target) {
            table.note(position) { $0.contacted = now }
        }
        var intent = ping(address, target: target, introduces: target == nil, for: .contact)
        intent.cookie = cookies.cookie(for: address, now: now)
        intent.keyID = keyOfNewcomer
        // The packet must not contain this node's record in this case, and the news could include
        // it.
        intent.carriesNews = intent.keyID == nil
        if intent.carriesNews { intent.second = .record(own) }
        enqueue(intent)
    }

    /// Creates a ping and stores it as outstanding.
    mutating func ping(
        _ address: Address, target: NodeID?, introduces: Bool = false,
        for purpose: PendingPings.Purpose
    ) -> Intent {
        let token = generator.next()
        let sequence = nextSequence()
        outstanding.add(
            PendingPings.Ping(
                token: token, sequence: sequence, to: address, target: target, at: now,
                purpose: purpose, isOpen: true))
        let message = Message.ping(
            token: token, target: target, hash: table.hash, introduces: introduces)
        return Intent(to: address, recipient: target, message: message, sequence: sequence)
    }

    /// Writes the packet's content into `writer`. Returns false if it is empty.
    private mutating func render(_ intent: Intent) -> Bool {
        writer.removeAll()
        if let cookie = intent.cookie { Message.proof(cookie: cookie).encode(into: &writer) }
        intent.message?.encode(into: &writer)
        intent.second?.encode(into: &writer)
        guard intent.request == nil else { return true }
        if !intent.records.isEmpty { renderRecords(of: intent) }
        guard intent.carriesNews else { return !writer.bytes.isEmpty }
        if let recipient = intent.recipient { renderBuddyWord(to: recipient) }
        if !news.isEmpty {
            SWIM.renderNews(
                &news, table: table, announcements: announcements, limit: newsLimit,
                writer: &writer, piece: &piece)
        }
        return !writer.bytes.isEmpty
    }

    /// Adds as many records as fit. The others go into another packet.
    private mutating func renderRecords(of intent: Intent) {
        for (index, id) in intent.records.enumerated() {
            guard let member = table[id]?.member else { continue }
            piece.removeAll()
            Message.record(member).encode(into: &piece)
            guard writer.bytes.count + piece.bytes.count <= GossipLimits.plainBytesMax else {
                var rest = intent
                rest.message = nil
                rest.second = nil
                rest.cookie = nil
                rest.sequence = 0
                rest.records = Array(intent.records[index...])
                enqueue(rest)
                return
            }
            writer.raw(piece.bytes)
        }
    }

    /// If the recipient is suspected or failed here, informs it before adding other news
    /// (Lifeguard's buddy system, section IV.C).
    private mutating func renderBuddyWord(to recipient: NodeID) {
        // Most members are alive. This check avoids copying their records.
        guard let position = table.position(of: recipient),
            table.entries[position].member.status != .alive
        else { return }
        let member = table.entries[position].member
        let message: Message
        switch member.status {
        case .alive, .left: return
        case .suspect:
            let accuser = table.entries[position].suspicion?.accusers.first ?? own.id
            message = .suspect(recipient, member.incarnation, by: accuser)
        case .failed: message = .failed(recipient, member.incarnation, by: own.id)
        }
        piece.removeAll()
        message.encode(into: &piece)
        guard writer.bytes.count + piece.bytes.count <= GossipLimits.plainBytesMax else { return }
        writer.raw(piece.bytes)
    }

    private var newsLimit: Int {
        var digits = 0
        var rest = table.presentCount
        while rest > 0 {
            digits += 1
            rest /= 10
        }
        return timing.retransmits * digits
    }

    private static func renderNews(
        _ news: inout Dissemination, table: MemberTable, announcements: Announcements, limit: Int,
        writer: inout WireWriter, piece: inout WireWriter
    ) {
        news.fill(limit: limit) { subject in
            guard let message = message(on: subject, table: table, announcements: announcements)
            else { return .void }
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
