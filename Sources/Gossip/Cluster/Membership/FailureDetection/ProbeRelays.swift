internal import Core

/// Pings members on behalf of other members that received no ack: SWIM's indirect probes.
struct ProbeRelays: Sendable {
    /// A probe that this node runs for another member.
    private struct Relay: Sendable {
        let target: NodeID
        let requester: NodeID
        let requesterAddress: Address
        let keyID: UInt32
        /// The token of the requester's message.
        let token: UInt64
        let timeout: Duration
        /// The least wait after the last ping, for a target in another region.
        let distance: Duration
        var triesLeft: Int
        var next: Instant
    }

    private var relays: [Relay] = []

    var count: Int { relays.count }
    var deadline: Instant { relays.reduce(.never) { min($0, $1.next) } }

    mutating func cancelAll() { relays.removeAll(keepingCapacity: true) }

    mutating func startRelay(
        _ token: UInt64, target: NodeID, for source: PacketSource, node: inout MembershipState
    ) {
        guard node.isTrusted(source), relays.count < GossipLimits.relaysMax,
            let position = node.table.position(of: target),
            target != node.id, !relays.contains(where: { $0.token == token })
        else { return }
        relays.append(
            Relay(
                target: target, requester: source.id, requesterAddress: source.address,
                keyID: source.keyID, token: token,
                timeout: node.table.entries[position].roundTrip.timeout(within: node.timing),
                distance: node.distance(to: position),
                triesLeft: node.timing.helperTries,
                next: node.now))
        stepRelays(node: &node)
    }

    mutating func stepRelays(node: inout MembershipState) {
        var index = 0
        while index < relays.count {
            let relay = relays[index]
            guard relay.next <= node.now else {
                index += 1
                continue
            }
            guard relay.triesLeft > 0, let member = node.table[relay.target]?.member else {
                relays.remove(at: index)
                sendResult(of: relay, with: .nack(token: relay.token), node: &node)
                continue
            }
            node.enqueue(node.ping(member.address, target: member.id, for: .relay(relay.token)))
            relays[index].triesLeft -= 1
            let wait = relay.triesLeft == 1 ? max(relay.timeout, relay.distance) : relay.timeout
            relays[index].next = node.now.advanced(by: wait)
            index += 1
        }
    }

    mutating func forwardAck(_ token: UInt64, node: inout MembershipState) {
        guard let index = relays.firstIndex(where: { $0.token == token }) else { return }
        let relay = relays.remove(at: index)
        sendResult(of: relay, with: .relayedAck(token: token), node: &node)
    }

    private func sendResult(of relay: Relay, with message: Message, node: inout MembershipState) {
        node.enqueue(
            OutgoingPacket(
                to: relay.requesterAddress, recipient: relay.requester, message: message,
                keyID: relay.keyID))
    }
}
