internal import Core

/// The sender of a packet, what is proven about it, and how to answer it.
struct PacketSource {
    var id: NodeID
    var instance: UInt64
    var sequence: UInt64
    var address: Address
    /// The key that the packet was sealed with. The answer uses the same key.
    var keyID: UInt32
    var byteCount: Int
    var isStream: Bool
    /// Whether the sender has proven that this instance is running now. Packets of unproven senders
    /// must not change the table.
    var isProven: Bool
}
