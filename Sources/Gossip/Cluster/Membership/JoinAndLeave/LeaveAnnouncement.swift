internal import Core

/// Repeats this node's leave message until every present member has acknowledged it, or until
/// `Timing.leaveMax` is over.
struct LeaveAnnouncement: Sendable {
    private let token: UInt64
    private let end: Instant
    private var nextTry: Instant
    /// The members that have not acknowledged the message.
    private var missing: [NodeID]
    private var isDone = false

    init(now: Instant, node: inout MembershipState) {
        token = node.generator.next()
        end = now.advanced(by: node.timing.leaveMax)
        nextTry = now
        missing = node.table.entries.dropFirst().filter { $0.member.status.isPresent }.map(
            \.member.id)
    }

    var deadline: Instant { isDone ? .never : nextTry }

    mutating func step(node: inout MembershipState) {
        guard !isDone, node.now >= nextTry || missing.isEmpty else { return }
        // A failed member does not have to acknowledge, unless it becomes present again in time.
        let awaited = missing.filter { node.isPresent($0) }
        guard !awaited.isEmpty, node.now < end else {
            isDone = true
            node.emit(.leaveDone(missing: awaited))
            return
        }
        let message = Message.leave(token: token, node.table.ownIncarnation)
        for id in awaited {
            guard let address = node.table[id]?.member.address else { continue }
            node.enqueue(OutgoingPacket(to: address, recipient: id, message: message))
        }
        nextTry = node.now.advanced(by: node.timing.leaveRetry)
    }

    mutating func handleAck(_ token: UInt64, from id: NodeID, node: inout MembershipState) {
        guard token == self.token else { return }
        missing.removeAll { $0 == id }
        if missing.isEmpty { step(node: &node) }
    }
}
