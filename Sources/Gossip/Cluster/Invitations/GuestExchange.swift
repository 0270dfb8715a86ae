internal import CSodium
internal import Core
package import Keys

/// The client's side of one request and its answer on the gossip port (docs/decisions/trust.md#invitations).
///
/// Both packets are sealed with a secret. The answer is also encrypted to a key pair that exists for this exchange
/// only, so a secret from a shell's history opens no recording.
package final class GuestExchange {
    private let secret: Key
    private var publicKey = [UInt8](repeating: 0, count: crypto_box_publickeybytes())
    private var privateKey = [UInt8](repeating: 0, count: crypto_box_secretkeybytes())

    package init(secret: Key) {
        self.secret = secret
        crypto_box_keypair(&publicKey, &privateKey)
    }

    deinit { sodium_memzero(&privateKey, privateKey.count) }

    package func request(_ body: [UInt8]) -> [UInt8] {
        Direction.request.seal(publicKey + body, with: secret)
    }

    /// Returns nil unless the packet is the answer to this request.
    package func body(of packet: [UInt8]) -> [UInt8]? {
        guard let box = Direction.answer.open(packet, with: secret),
            box.count > crypto_box_sealbytes()
        else { return nil }
        var plain = [UInt8](repeating: 0, count: box.count - crypto_box_sealbytes())
        let isOpen =
            crypto_box_seal_open(&plain, box, UInt64(box.count), publicKey, privateKey) == 0
        return isOpen ? plain : nil
    }
}

/// An authentic request of a `GuestExchange`, at the node that answers it.
package struct GuestRequest: Sendable {
    package let body: [UInt8]
    package let secret: Key
    private let publicKey: [UInt8]

    package init?(_ packet: [UInt8], secret: Key) {
        let keyBytes = crypto_box_publickeybytes()
        guard let plain = Direction.request.open(packet, with: secret), plain.count >= keyBytes
        else { return nil }
        publicKey = Array(plain[..<keyBytes])
        body = Array(plain[keyBytes...])
        self.secret = secret
    }

    /// Returns nil if the request's public key is unusable.
    package func packet(with answer: [UInt8]) -> [UInt8]? {
        var box = [UInt8](repeating: 0, count: answer.count + crypto_box_sealbytes())
        guard crypto_box_seal(&box, answer, UInt64(answer.count), publicKey) == 0 else {
            return nil
        }
        return Direction.answer.seal(box, with: secret)
    }
}

/// The text that replaces the cluster's name in the authenticated data. It can't equal a cluster's name, because
/// those have no spaces.
private enum Direction: String {
    case request = "invitation request 1"
    case answer = "invitation answer 1"

    func seal(_ plain: [UInt8], with key: Key) -> [UInt8] {
        var cipher = PacketCipher(cluster: rawValue)
        var generator = Randomness.system()
        var packet = [UInt8]()
        let header = PacketHeader(
            keyID: key.id, sender: NodeID(rawValue: 0), instance: 0, sequence: 0)
        cipher.seal(plain, header: header, key: key, using: &generator, into: &packet)
        return packet
    }

    func open(_ packet: [UInt8], with key: Key) -> [UInt8]? {
        var cipher = PacketCipher(cluster: rawValue)
        var plain = [UInt8]()
        return cipher.open(packet.span.bytes, key: key, into: &plain) ? plain : nil
    }
}
