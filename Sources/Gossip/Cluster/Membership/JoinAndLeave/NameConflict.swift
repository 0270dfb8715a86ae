internal import Core

/// Decides whether this node has lost its name to another node.
///
/// Of two nodes with the same name, the member keeps it while it is alive. `PacketOpener` sends the
/// other node a report, `Message.nameInUse`.
struct NameConflict: Sendable {
    /// The evidence that another node has taken over this member's name.
    struct NameLoss: Sendable {
        /// Since when every answer to this node has contained that report.
        let since: Instant
        /// The number of acks since the last report.
        var acks = 0
    }

    /// How long a member must receive such reports before it accepts them.
    private static let nameLossMin: Duration = .seconds(3)

    private(set) var nameLoss: NameLoss?

    mutating func recordAck() { nameLoss?.acks += 1 }

    /// Whether to accept a report that a live node at another address has this node's name.
    ///
    /// A node that has not joined accepts it at once, and its owner tries again for a while. A
    /// member needs more evidence. The report is right if the member was cut off or suspended, was
    /// considered failed, and was replaced. But it may also come from a node that still considers
    /// an earlier instance of this member alive, until it detects that this one is gone. So a
    /// member accepts only reports that answer its own ping, which a replayed packet can't do, and
    /// only if no other member answers without such a report.
    mutating func isNameLost(by source: PacketSource, packet: [UInt8], node: inout MembershipState)
        -> Bool
    {
        guard node.join.hasJoined else { return true }
        guard answersPing(packet, from: source, node: &node) else { return false }
        // One of these acks belongs to the packet that contains the report.
        let since = nameLoss.flatMap { $0.acks > 1 ? nil : $0.since } ?? node.now
        nameLoss = NameLoss(since: since)
        return since.duration(to: node.now) >= Self.nameLossMin
    }

    /// Whether the packet begins with an ack of a ping that this node sent.
    private func answersPing(
        _ plain: [UInt8], from source: PacketSource, node: inout MembershipState
    )
        -> Bool
    {
        var reader = WireReader(plain.span.bytes)
        guard case .ack(let token, _)? = try? Message(from: &reader) else { return false }
        return node.outgoing.pings.has(token, to: source.address)
    }
}
