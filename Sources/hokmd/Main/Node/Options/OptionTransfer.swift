import Core
import Gossip
import Keys

/// Fetches the `ClusterOptions` of another node from its gossip port, and answers such requests. Links would not do:
/// a balancer has none before it has opened its player port.
enum OptionTransfer {
    /// With its seals, a page fits into one frame of gossip.
    private static let pageBytes = GossipLimits.frameBytesMax / 2
    /// More than all files of the options can have together.
    static let bytesMax = 32 << 20

    private static func secret(of key: Key) -> Key? { key.derived(1, context: "hokmopts") }

    /// Returns nil unless the member has sent the options that it announces. This blocks.
    static func fetch(from member: ClusterMember, keyring: Keyring) -> ClusterOptions? {
        guard let secret = secret(of: keyring.primary) else { return nil }
        let seed = SeedAddress(host: member.address.host, port: member.address.port)
        var bytes: [UInt8] = []
        while bytes.count < bytesMax {
            var request = WireWriter()
            request.count(bytes.count)
            let exchange = GuestExchange(secret: secret)
            guard let packet = try? GuestStream.request(exchange.request(request.bytes), to: seed),
                let page = exchange.body(of: packet)
            else { return nil }
            bytes += page
            if ClusterOptions.digest(of: bytes) == member.metadata.optionsDigest {
                return ClusterOptions(bytes: bytes)
            }
        }
        return nil
    }

    /// Returns nil unless the packet is a request of `fetch` for a part of these bytes.
    static func answer(_ packet: [UInt8], keyring: Keyring, with bytes: [UInt8]) -> [UInt8]? {
        for secret in keyring.keys.compactMap(secret) {
            guard let request = GuestRequest(packet, secret: secret) else { continue }
            let body = request.body
            var reader = WireReader(body.span.bytes)
            guard let start = try? reader.count(max: bytes.count) else { return nil }
            return request.packet(with: Array(bytes[start...].prefix(pageBytes)))
        }
        return nil
    }
}
