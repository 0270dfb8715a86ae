internal import CSodium
internal import Core
package import Keys

/// What a new node needs to join a cluster.
package struct InvitationGrant: Equatable, Sendable {
    package var keyring: Keyring
    /// The options that the new node must share with the cluster, by name. An empty text unsets one.
    package var options: [String: String] = [:]
    /// The gossip addresses of further members.
    package var members: [String] = []
    /// The names of all options that the inviting node has set.
    package var configured: [String] = []
    /// The contents of the files that those options name, in URL-safe base64. The key is the option's name,
    /// and for a file in a folder also a slash and the file's name.
    package var files: [String: String] = [:]

    package init(keyring: Keyring) { self.keyring = keyring }
}

package enum InvitationAnswer: Equatable, Sendable {
    case granted(InvitationGrant)
    /// The reason is one line for the operator.
    case refused(String)
}

/// The new node's side of one request and its answer on the gossip port
/// (docs/decisions/trust.md#invitations).
///
/// Both packets are sealed with the invitation's secret. The answer is also encrypted to a key pair
/// that exists for this exchange only, so a secret from a shell's history opens no recording.
package final class InvitationExchange {
    private let secret: Key
    private var publicKey = [UInt8](repeating: 0, count: crypto_box_publickeybytes())
    private var privateKey = [UInt8](repeating: 0, count: crypto_box_secretkeybytes())

    package init(secret: Key) {
        self.secret = secret
        crypto_box_keypair(&publicKey, &privateKey)
    }

    deinit { sodium_memzero(&privateKey, privateKey.count) }

    package func request(as name: String) -> [UInt8] {
        var writer = WireWriter()
        writer.raw(publicKey)
        writer.text(name)
        return Direction.request.seal(writer.bytes, with: secret)
    }

    /// Returns nil unless the packet is the inviting node's answer to this request.
    package func answer(in packet: [UInt8]) -> InvitationAnswer? {
        guard let box = Direction.answer.open(packet, with: secret),
            box.count > crypto_box_sealbytes()
        else { return nil }
        var plain = [UInt8](repeating: 0, count: box.count - crypto_box_sealbytes())
        defer { sodium_memzero(&plain, plain.count) }
        guard crypto_box_seal_open(&plain, box, UInt64(box.count), publicKey, privateKey) == 0
        else { return nil }
        return try? InvitationAnswer(decoding: plain.span.bytes)
    }
}

/// An authentic request of a new node, at the inviting node.
package struct InvitationRequest: Sendable {
    /// The name under which the node will join.
    package let name: String
    package let secret: Key
    private let publicKey: [UInt8]

    private static let nameBytesMax = 63

    init?(_ packet: [UInt8], secret: Key) {
        guard let plain = Direction.request.open(packet, with: secret) else { return nil }
        var reader = WireReader(plain.span.bytes)
        do throws(WireError) {
            publicKey = try reader.take(crypto_box_publickeybytes())
            name = try reader.text(maxBytes: Self.nameBytesMax)
        } catch { return nil }
        self.secret = secret
    }

    /// Returns nil if the request's public key is unusable.
    package func packet(with answer: InvitationAnswer) -> [UInt8]? {
        var plain = answer.encode()
        defer { sodium_memzero(&plain, plain.count) }
        var box = [UInt8](repeating: 0, count: plain.count + crypto_box_sealbytes())
        guard crypto_box_seal(&box, plain, UInt64(plain.count), publicKey) == 0 else { return nil }
        return Direction.answer.seal(box, with: secret)
    }
}

/// Takes the place of the cluster's name in the seal. No cluster's name has a space.
private enum Direction: String {
    case request = "invitation request 1"
    case answer = "invitation answer 1"

    func seal(_ plain: [UInt8], with key: Key) -> [UInt8] {
        var seal = Seal(cluster: rawValue)
        var generator = Randomness.system()
        var packet = [UInt8]()
        let header = PacketHeader(
            keyID: key.id, sender: NodeID(rawValue: 0), instance: 0, sequence: 0)
        seal.seal(plain, header: header, key: key, using: &generator, into: &packet)
        return packet
    }

    func open(_ packet: [UInt8], with key: Key) -> [UInt8]? {
        var seal = Seal(cluster: rawValue)
        var plain = [UInt8]()
        return seal.open(packet.span.bytes, key: key, into: &plain) ? plain : nil
    }
}

extension InvitationAnswer {
    /// A refusal is one list of texts, and a grant is five or seven. A later release may add lists.
    fileprivate func encode() -> [UInt8] {
        let lists =
            switch self {
            case .refused(let reason): [[reason]]
            case .granted(let grant):
                [
                    [grant.keyring.fileText], Array(grant.options.keys),
                    Array(grant.options.values), grant.members, grant.configured,
                    Array(grant.files.keys), Array(grant.files.values),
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
        if lists.count >= 7 { grant.files = Dictionary(zip(lists[5], lists[6])) { $1 } }
        self = .granted(grant)
    }
}
