internal import Core

/// The packets that wait to be sent, and the pings and requests that wait for an answer.
struct OutgoingTraffic: Sendable {
    var packets = Ring<OutgoingPacket>(limit: GossipLimits.outboxMax)
    var pings = PendingPings()
    var requests: [StreamRequest] = []
    var cookies = Cookies()
    private var sequence: UInt64 = 0
    private var lastRequestID: UInt32 = 0

    mutating func nextSequence() -> UInt64 {
        sequence += 1
        return sequence
    }

    mutating func nextRequestID() -> UInt32 {
        lastRequestID &+= 1
        return lastRequestID
    }

    mutating func removeRequest(_ id: UInt32) -> StreamRequest? {
        guard let index = requests.firstIndex(where: { $0.id == id }) else { return nil }
        return requests.remove(at: index)
    }
}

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
    /// stands for the active key.
    var keyID: UInt32?
    /// The packet's sequence number, or 0 to choose one when the packet is sent.
    var sequence: UInt64 = 0
    /// Whether news may be added. This is false if the receiver's address is unproven, because the
    /// answer must not be larger than the packet that it answers.
    var carriesNews = true
    /// The id of the stream request; nil for a datagram.
    var request: UInt32?
}

/// A stream request of this node that is in progress.
struct StreamRequest: Sendable {
    /// The purpose of the request.
    enum Kind: Equatable, Sendable {
        /// Part of the probe with this token, in addition to its datagrams.
        case probe(UInt64)
        case table
        case message([UInt8])
        case keyCommand(KeyCommand)
    }

    let id: UInt32
    let to: Address
    let target: NodeID?
    let token: UInt64
    let kind: Kind
    let isRetry: Bool
}
