package import Core
internal import Keys

/// The packet with which two nodes exchange their names and versions, even if they have no packet
/// version in common.
///
/// It is sealed like a packet of version 1, but has the version 0, as in QUIC (RFC 8999, section
/// 6). Its format MUST NOT change. Readers skip fields that a newer release adds at the end.
package struct VersionNotice: Equatable, Sendable {
    var node: String
    var release: String
    /// The versions of packets that the node reads.
    var versions = VersionNotice.ownVersions
    /// Whether the node still waits for its first view.
    var isWithoutCluster = false

    static let packetVersion: UInt8 = 0
    static let ownVersions = UInt16(PacketHeader.version)...UInt16(PacketHeader.version)

    package func encode() -> [UInt8] {
        var writer = WireWriter()
        writer.fixed(versions.lowerBound)
        writer.fixed(versions.upperBound)
        writer.text(node)
        writer.text(release)
        if isWithoutCluster { writer.byte(1) }
        return writer.bytes
    }

    func sealed(cluster: String, key: Key, using generator: inout Randomness) -> [UInt8] {
        var header = PacketHeader(
            keyID: key.id, sender: NodeID(name: node), instance: 0, sequence: 0)
        header.version = Self.packetVersion
        var packet: [UInt8] = []
        var cipher = PacketCipher(cluster: cluster)
        cipher.seal(encode(), header: header, key: key, using: &generator, into: &packet)
        return packet
    }
}

extension VersionNotice {
    package init(decoding bytes: [UInt8]) throws(WireError) {
        var reader = WireReader(bytes.span.bytes)
        let oldest: UInt16 = try reader.fixed()
        let newest: UInt16 = try reader.fixed()
        guard oldest <= newest else { throw .badValue }
        self.init(
            node: try reader.text(maxBytes: GossipLimits.nameBytesMax),
            release: try reader.text(maxBytes: GossipLimits.versionBytesMax),
            versions: oldest...newest)
        if reader.remaining > 0 { isWithoutCluster = try reader.byte() == 1 }
    }

    /// Returns the notice and the key that sealed it; nil unless it is a notice of this cluster.
    static func open(
        _ packet: [UInt8], cluster: String, keyring: Keyring
    ) -> (notice: VersionNotice, key: Key)? {
        guard packet.count <= GossipLimits.packetBytesMax,
            let header = PacketHeader(packet: packet.span.bytes, version: packetVersion),
            let key = keyring.key(header.keyID)
        else { return nil }
        var cipher = PacketCipher(cluster: cluster)
        var plain: [UInt8] = []
        guard cipher.open(packet.span.bytes, key: key, into: &plain) else { return nil }
        return (try? VersionNotice(decoding: plain)).map { ($0, key) }
    }
}
