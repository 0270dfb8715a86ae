internal import Core

/// A packet that waits to be sent. It is encoded only when the shell takes it, so that the news in
/// it is current and nothing is allocated.
struct OutgoingPacket: Sendable {
    var to: Address
    /// The member that the packet is for, if it is known.
    var recipient: NodeID?
    var message: Message?
    var second: Message?
    /// The members whose records the packet contains.
    var records: [NodeID] = []
    /// Proves this instance to a node that does not know it.
    var cookie: UInt64?
    /// The id of the key to seal with. An answer uses the key of the packet that it answers. Nil
    /// stands for the primary key.
    var keyID: UInt32?
    /// The packet's sequence number, or 0 to choose one when the packet is sent.
    var sequence: UInt64 = 0
    /// Whether news may be added. This is false if the receiver's address is unproven, because the
    /// answer must not be larger than the packet that it answers.
    var carriesNews = true
    /// The id of the stream request; nil for a datagram.
    var request: UInt32?
}
