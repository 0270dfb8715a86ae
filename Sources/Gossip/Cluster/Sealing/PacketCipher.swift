internal import CSodium
public import Core
public import Keys

/// Seals and opens packets with XChaCha20-Poly1305. Its only state is buffers that it reuses.
public struct PacketCipher: Sendable {
    private var associated: [UInt8]
    private let sum: PacketSum?

    /// - Parameter cluster: the cluster's name. Packets of another cluster are rejected even if
    ///   they use the same key.
    public init(cluster: String, sum: PacketSum? = nil) {
        associated = [UInt8](repeating: 0, count: PacketHeader.openBytes) + Array(cluster.utf8)
        self.sum = sum
    }

    /// Replaces `packet` with the sealed form of `plain`.
    public mutating func seal(
        _ plain: [UInt8], header: PacketHeader, key: Key, using generator: inout Randomness,
        into packet: inout [UInt8]
    ) {
        packet.removeAll(keepingCapacity: true)
        associated.withUnsafeMutableBytes { open in
            header.write(into: open)
            packet.append(
                contentsOf: UnsafeRawBufferPointer(rebasing: open[..<PacketHeader.openBytes]))
        }
        let nonce = (
            generator.next().littleEndian, generator.next().littleEndian,
            generator.next().littleEndian
        )
        withUnsafeBytes(of: nonce) { packet.append(contentsOf: $0) }
        let start = packet.count
        packet.append(contentsOf: plain)
        if let sum {
            let tag = sum.tag(packet.span.bytes, key)
            return withUnsafeBytes(of: tag) { packet.append(contentsOf: $0) }
        }
        for _ in 0..<PacketHeader.tagBytes { packet.append(0) }
        packet.withUnsafeMutableBufferPointer { packet in
            guard let base = packet.baseAddress else { return }
            // Encrypts in place.
            _ = crypto_aead_xchacha20poly1305_ietf_encrypt(
                base + start, nil, base + start, UInt64(plain.count), associated,
                UInt64(associated.count), nil, base + PacketHeader.openBytes,
                key.storage.assumingMemoryBound(to: UInt8.self))
        }
    }

    /// Decrypts a packet into `plain` after its header was read. Returns false if the packet is not
    /// authentic.
    public mutating func open(_ packet: RawSpan, key: Key, into plain: inout [UInt8]) -> Bool {
        let start = PacketHeader.openBytes + PacketHeader.nonceBytes
        let plainCount = packet.byteCount - start - PacketHeader.tagBytes
        guard plainCount >= 0 else { return false }
        plain.removeAll(keepingCapacity: true)
        if let sum {
            let end = start + plainCount
            let tag = sum.tag(packet.extracting(..<end), key)
            packet.withUnsafeBytes {
                plain.append(contentsOf: UnsafeRawBufferPointer(rebasing: $0[start..<end]))
            }
            return packet.unsafeLoadUnaligned(fromByteOffset: end, as: UInt64.self) == tag.0
                && packet.unsafeLoadUnaligned(fromByteOffset: end + 8, as: UInt64.self) == tag.1
        }
        return packet.withUnsafeBytes { packet in
            guard let base = packet.baseAddress?.assumingMemoryBound(to: UInt8.self) else {
                return false
            }
            // This only sets the length of `plain`. The decryption overwrites its content.
            plain.append(
                contentsOf: UnsafeRawBufferPointer(rebasing: packet[start..<start + plainCount]))
            associated.withUnsafeMutableBytes {
                $0.copyBytes(from: packet[..<PacketHeader.openBytes])
            }
            return crypto_aead_xchacha20poly1305_ietf_decrypt(
                &plain, nil, nil, base + start, UInt64(packet.count - start), associated,
                UInt64(associated.count), base + PacketHeader.openBytes,
                key.storage.assumingMemoryBound(to: UInt8.self)) == 0
        }
    }
}
