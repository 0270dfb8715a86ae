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

    var version = PacketHeader.version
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
    func write(into bytes: UnsafeMutableRawBufferPointer) {
        bytes[0] = PacketHeader.magic.0
        bytes[1] = PacketHeader.magic.1
        bytes[2] = version
        bytes.storeBytes(of: keyID.littleEndian, toByteOffset: 3, as: UInt32.self)
        bytes.storeBytes(of: sender.rawValue.littleEndian, toByteOffset: 7, as: UInt64.self)
        bytes.storeBytes(of: instance.littleEndian, toByteOffset: 15, as: UInt64.self)
        bytes.storeBytes(of: sequence.littleEndian, toByteOffset: 23, as: UInt64.self)
    }

    /// The version of a packet of any release; nil if the bytes are not a packet.
    static func version(of packet: RawSpan) -> UInt8? {
        guard packet.byteCount >= overheadBytes,
            packet.unsafeLoad(as: (UInt8, UInt8).self) == magic
        else { return nil }
        return packet.unsafeLoad(fromByteOffset: 2, as: UInt8.self)
    }

    /// Reads the header of a packet, which may contain anything. Returns nil if it is not a packet
    /// of this version.
    public init?(packet: RawSpan, version: UInt8 = PacketHeader.version) {
        guard PacketHeader.version(of: packet) == version else { return nil }
        self.version = version
        var reader = WireReader(packet.extracting(3...))
        do throws(WireError) {
            keyID = try reader.fixed()
            sender = NodeID(rawValue: try reader.fixed())
            instance = try reader.fixed()
            sequence = try reader.fixed()
        } catch {
            return nil
        }
    }
}
