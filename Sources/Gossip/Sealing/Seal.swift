internal import CSodium
public import Core

/// The unencrypted part of a sealed packet. It is authenticated together with the cluster's name.
///
/// The packet's fields, with their sizes in bytes:
///
///     magic 2 | version 1 | key id 4 | sender 8 | instance 8 | sequence 8
///     | nonce 24 | ciphertext | tag 16
public struct PacketHeader: Equatable, Sendable {
    public static let magic: (UInt8, UInt8) = (0x48, 0x6B)
    public static let version: UInt8 = 1
    /// Bytes before the nonce.
    static let openBytes = 31
    static let nonceBytes = Int(crypto_aead_xchacha20poly1305_ietf_NPUBBYTES)
    static let tagBytes = Int(crypto_aead_xchacha20poly1305_ietf_ABYTES)
    /// The number of bytes that sealing adds to a message.
    public static let overheadBytes = openBytes + nonceBytes + tagBytes

    public var keyID: UInt32
    public var sender: NodeID
    public var instance: UInt64
    public var sequence: UInt64

    public init(keyID: UInt32, sender: NodeID, instance: UInt64, sequence: UInt64) {
        self.keyID = keyID
        self.sender = sender
        self.instance = instance
        self.sequence = sequence
    }

    /// Writes the header into the first bytes of `bytes`.
    fileprivate func write(into bytes: UnsafeMutableRawBufferPointer) {
        bytes[0] = PacketHeader.magic.0
        bytes[1] = PacketHeader.magic.1
        bytes[2] = PacketHeader.version
        bytes.storeBytes(of: keyID.littleEndian, toByteOffset: 3, as: UInt32.self)
        bytes.storeBytes(of: sender.rawValue.littleEndian, toByteOffset: 7, as: UInt64.self)
        bytes.storeBytes(of: instance.littleEndian, toByteOffset: 15, as: UInt64.self)
        bytes.storeBytes(of: sequence.littleEndian, toByteOffset: 23, as: UInt64.self)
    }

    /// Reads the header of a packet, which may contain anything. Returns nil if it is not a packet
    /// of this protocol.
    public init?(packet: RawSpan) {
        guard packet.byteCount >= PacketHeader.overheadBytes else { return nil }
        var reader = WireReader(packet)
        do throws(WireError) {
            guard try reader.byte() == PacketHeader.magic.0,
                try reader.byte() == PacketHeader.magic.1,
                try reader.byte() == PacketHeader.version
            else { return nil }
            keyID = try reader.fixed()
            sender = NodeID(rawValue: try reader.fixed())
            instance = try reader.fixed()
            sequence = try reader.fixed()
        } catch {
            return nil
        }
    }
}

/// A checksum that replaces the cipher when simulated nodes communicate inside one process. It
/// encrypts nothing. RepositoryTests ensures that the released program creates none.
public struct PacketSum: Sendable {
    /// Computes the checksum of a packet without its tag, and of the id of its key.
    let of: @Sendable (_ packet: RawSpan, _ keyID: UInt32) -> UInt64

    public init(_ of: @escaping @Sendable (_ packet: RawSpan, _ keyID: UInt32) -> UInt64) {
        self.of = of
    }

    /// As long as the cipher's tag.
    func tag(_ packet: RawSpan, _ key: Key) -> (UInt64, UInt64) {
        let sum = of(packet, key.id)
        return (sum, ~sum)
    }
}

/// Seals and opens packets with XChaCha20-Poly1305. Its only state is buffers that it reuses.
public struct Seal: Sendable {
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
