internal import Core

// Handles two nodes with the same name. The node that has the name keeps it while it is alive, and
// the other node is notified.
extension SWIM {
    /// The table position of a live member that uses the sender's name at another address; nil if
    /// there is none.
    ///
    /// The sender has to wait until that member has been found failed. If it were admitted at once,
    /// each of the two nodes would start newer and newer instances to replace the other.
    func holder(of source: Source, at address: Address?) -> Int? {
        guard let position = table.position(of: source.id) else { return nil }
        let member = table.entries[position].member
        return member.status == .alive && member.incarnation.instance != source.instance
            && member.address != address ? position : nil
    }

    /// Notifies a node that wants to join that its name is in use, and at which address. The reply
    /// contains the token of that node's ping, because the node ignores it otherwise.
    mutating func answerTwin(_ source: Source, holder: Address, asked token: UInt64?) {
        guard !source.isStream, let token else { return }
        var intent = Intent(
            to: source.address, message: .ack(token: token, hash: table.hash), keyID: source.keyID,
            carriesNews: false)
        intent.second = .nameInUse(at: holder)
        enqueue(intent)
    }

    /// The evidence that another node has taken over this member's name.
    struct NameLoss: Sendable {
        /// Since when every answer to this node has contained that report.
        let since: Instant
        /// The number of acks since the last report.
        var acks = 0
    }

    /// How long a member must receive such reports before it accepts them.
    private static let nameLossMin: Duration = .seconds(3)

    /// Whether to accept a report that a live node at another address has this node's name.
    ///
    /// A node that has not joined accepts it at once, and its owner tries again for a while. A
    /// member needs more evidence. The report is right if the member was cut off or suspended, was
    /// considered failed, and was replaced. But it may also come from a node that still considers
    /// an earlier instance of this member alive, until it detects that this one is gone. So a
    /// member accepts only reports that answer its own ping, which a replayed packet can't do, and
    /// only if no other member answers without such a report.
    mutating func isNameLost(by source: Source) -> Bool {
        guard hasJoined else { return true }
        guard answersPing(source) else { return false }
        // One of these acks belongs to the packet that contains the report.
        let present = nameLoss.flatMap { $0.acks > 1 ? nil : $0.since } ?? now
        nameLoss = NameLoss(since: present)
        return present.duration(to: now) >= SWIM.nameLossMin
    }

    /// Whether the current packet begins with an ack of a ping that this node sent.
    private func answersPing(_ source: Source) -> Bool {
        let plain = self.plain
        var reader = WireReader(plain.span.bytes)
        guard case .ack(let token, _)? = try? Message(from: &reader) else { return false }
        return outstanding.has(token, to: source.address)
    }
}
