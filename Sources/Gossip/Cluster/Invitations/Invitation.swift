internal import CSodium
internal import Core
package import Keys

/// What a new node needs to join a cluster.
package struct InvitationGrant: Equatable, Sendable {
    package var keyring: Keyring
    /// The options that the new node needs in order to meet the cluster, by name.
    package var options: [String: String] = [:]
    /// The gossip addresses of further members.
    package var members: [String] = []
    /// The names of options that the inviting node has set, and that the new node does not get from the cluster.
    package var configured: [String] = []

    package init(keyring: Keyring) { self.keyring = keyring }
}

package enum InvitationAnswer: Equatable, Sendable {
    case granted(InvitationGrant)
    /// The reason is one line for the operator.
    case refused(String)
}

extension GuestExchange {
    package func request(as name: String, mode: String) -> [UInt8] {
        var writer = WireWriter()
        writer.text(name)
        writer.text(mode)
        return request(writer.bytes)
    }

    /// Returns nil unless the packet is the inviting node's answer to this request.
    package func answer(in packet: [UInt8]) -> InvitationAnswer? {
        guard var plain = body(of: packet) else { return nil }
        defer { sodium_memzero(&plain, plain.count) }
        return try? InvitationAnswer(decoding: plain.span.bytes)
    }
}

/// An authentic request of a new node, at the inviting node.
package struct InvitationRequest: Sendable {
    /// The name and the mode with which the node will join. The mode is nil if the request has none.
    package let name: String
    package let mode: String?
    private let guest: GuestRequest

    private static let textBytesMax = 63

    package init?(_ packet: [UInt8], secret: Key) {
        guard let guest = GuestRequest(packet, secret: secret) else { return nil }
        let body = guest.body
        var reader = WireReader(body.span.bytes)
        guard let name = try? reader.text(maxBytes: Self.textBytesMax) else { return nil }
        self.name = name
        mode = try? reader.text(maxBytes: Self.textBytesMax)
        self.guest = guest
    }

    package var secret: Key { guest.secret }

    package func packet(with answer: InvitationAnswer) -> [UInt8]? {
        var plain = answer.encode()
        defer { sodium_memzero(&plain, plain.count) }
        return guest.packet(with: plain)
    }
}

extension InvitationAnswer {
    /// A refusal is one list of texts, and a grant is five. A reader skips further lists.
    fileprivate func encode() -> [UInt8] {
        let lists =
            switch self {
            case .refused(let reason): [[reason]]
            case .granted(let grant):
                [
                    [grant.keyring.fileText], Array(grant.options.keys),
                    Array(grant.options.values), grant.members, grant.configured,
                ]
            }
        var writer = WireWriter()
        for list in lists {
            writer.count(list.count)
            for text in list { writer.text(text) }
        }
        return writer.bytes
    }

    fileprivate init(decoding bytes: RawSpan) throws {
        var reader = WireReader(bytes)
        var lists: [[String]] = []
        while reader.remaining > 0 {
            var list: [String] = []
            for _ in 0..<(try reader.count(max: reader.remaining)) {
                list.append(try reader.text(maxBytes: reader.remaining))
            }
            lists.append(list)
        }
        guard let first = lists.first?.first else { throw WireError.badValue }
        if lists.count == 1 {
            self = .refused(first)
            return
        }
        guard lists.count >= 5 else { throw WireError.badValue }
        var grant = InvitationGrant(keyring: try Keyring(file: first))
        grant.options = Dictionary(zip(lists[1], lists[2])) { $1 }
        grant.members = lists[3]
        grant.configured = lists[4]
        self = .granted(grant)
    }
}
