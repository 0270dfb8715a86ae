internal import Core

/// The pings that may still be acknowledged. This is a ring buffer, so new pings replace the oldest
/// ones.
struct PendingPings: Sendable {
    /// The reason why a ping was sent.
    enum Purpose: Equatable, Sendable {
        /// Part of this node's own probe of a member.
        case probe(NodeID)
        /// Sent for another member. The value is the token of that member's request.
        case relay(UInt64)
        /// Sent outside of probes: to a seed, a failed member or a suspect, or during a revival.
        case contact
    }

    /// A ping that was sent. `isOpen` is false once it was answered.
    struct Ping: Sendable {
        var token: UInt64
        var sequence: UInt64
        var to: Address
        var target: NodeID?
        var at: Instant
        var purpose: Purpose
        var isOpen: Bool
    }

    private var pings: [Ping] = []
    private var next = 0

    var count: Int { pings.count }

    mutating func add(_ ping: Ping) {
        if pings.count < GossipLimits.outstandingMax {
            pings.append(ping)
        } else {
            pings[next] = ping
            next = (next + 1) % GossipLimits.outstandingMax
        }
    }

    /// Whether an ack with this token from this address answers a ping that is still open.
    func expects(_ token: UInt64, from address: Address) -> Bool {
        index { $0.token == token && $0.to == address } != nil
    }

    /// Whether a ping with this token was sent to this address, answered or not.
    func has(_ token: UInt64, to address: Address) -> Bool {
        pings.contains { $0.token == token && $0.to == address }
    }

    /// Returns the ping that an ack answers, and closes it, so that only the first ack counts.
    mutating func close(_ token: UInt64, from address: Address) -> Ping? {
        close { $0.token == token && $0.to == address }
    }

    /// Returns the ping that a challenge answers, and closes it.
    mutating func close(sequence: UInt64, from address: Address) -> Ping? {
        close { $0.sequence == sequence && $0.to == address }
    }

    private mutating func close(_ matches: (Ping) -> Bool) -> Ping? {
        guard let index = index(matches) else { return nil }
        pings[index].isOpen = false
        return pings[index]
    }

    /// Searches from the newest ping backwards, because most answers are to one of the last pings.
    private func index(_ matches: (Ping) -> Bool) -> Int? {
        var index = next
        for _ in pings.indices {
            index = (index == 0 ? pings.count : index) - 1
            if pings[index].isOpen, matches(pings[index]) { return index }
        }
        return nil
    }
}
