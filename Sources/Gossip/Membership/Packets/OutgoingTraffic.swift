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
