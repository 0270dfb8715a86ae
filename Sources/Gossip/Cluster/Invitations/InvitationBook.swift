package import Core
package import Keys

/// The invitations that a node has issued. Each admits one node, before it expires.
///
/// Used and expired invitations stay in the book, so that a refusal can name its reason.
package struct InvitationBook: Sendable {
    private struct Entry {
        let secret: Key
        let expiry: Instant
        /// The cluster's active key at the time of the invitation.
        let issuedUnder: UInt32
        var usedBy: String?
        var requests = 0
    }

    /// Each secret takes a page of locked memory.
    package static let entriesMax = 128
    /// Further requests with one invitation get no answer, so that replays can't fill the audit log.
    static let requestsMax = 16

    private var entries: [Entry] = []

    package init() {}

    /// Returns false if the book is full of open invitations.
    package mutating func issue(
        _ secret: Key, for lifetime: Duration, under keyring: Keyring, now: Instant
    ) -> Bool {
        if entries.count == Self.entriesMax {
            guard let closed = entries.firstIndex(where: { $0.usedBy != nil || $0.expiry <= now })
            else { return false }
            entries.remove(at: closed)
        }
        let expiry = now.advanced(by: lifetime)
        entries.append(Entry(secret: secret, expiry: expiry, issuedUnder: keyring.primary.id))
        return true
    }

    /// Returns nil unless the packet is sealed with the secret of an invitation.
    package mutating func request(in packet: [UInt8]) -> InvitationRequest? {
        guard let header = PacketHeader(packet: packet.span.bytes),
            let index = entries.lastIndex(where: { $0.secret.id == header.keyID }),
            entries[index].requests < Self.requestsMax,
            let request = InvitationRequest(packet, secret: entries[index].secret)
        else { return nil }
        entries[index].requests += 1
        return request
    }

    /// Uses the invitation up, or returns the reason for a refusal.
    package mutating func redeem(
        _ request: InvitationRequest, members: [String], keyring: Keyring, now: Instant
    ) -> String? {
        let advice = "run hokmd invite again"
        guard let index = entries.firstIndex(where: { $0.secret == request.secret }),
            now < entries[index].expiry
        else { return "the invitation has expired; \(advice)" }
        if let name = entries[index].usedBy {
            return "the invitation was used by \(name); \(advice)"
        }
        // An operator who replaces a leaked key must not leave a way to the new one.
        guard entries[index].issuedUnder == keyring.primary.id else {
            return "the cluster's key has changed since the invitation; \(advice)"
        }
        guard !members.contains(request.name) else {
            return "the cluster has a node named \(request.name); choose another name with --name"
        }
        entries[index].usedBy = request.name
        return nil
    }
}
