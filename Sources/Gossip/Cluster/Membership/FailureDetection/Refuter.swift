internal import Core

/// Refutes rumors that this node is a suspect, has failed or has left, by raising its incarnation.
struct Refuter: Sendable {
    /// The state of a node that has learned that other members consider it failed.
    ///
    /// It raises its incarnation only after two members have answered it, so that a node that can't
    /// receive packets does not alternate between alive and failed. If only one member answers,
    /// three answers over a second are enough.
    private struct Revival: Sendable {
        let started: Instant
        var first: NodeID?
        var answers = 0
    }

    private var revival: Revival?

    mutating func applyToSelf(_ record: Member, node: inout MembershipState) {
        guard !node.isLeaving else { return }
        if record.incarnation.instance > node.table.ownIncarnation.instance {
            if record.address == node.own.address {
                node.adoptInstance(after: record.incarnation.instance)
            } else {
                node.emit(.nameTaken(by: record.address))
            }
            return
        }
        if record.status != .alive || record.incarnation > node.table.ownIncarnation {
            refute(record.incarnation, isFailure: record.status == .failed, node: &node)
        }
    }

    /// Refutes a rumor by raising this node's incarnation. It does so at once if this node is
    /// suspected, and after a revival if it is considered failed.
    mutating func refute(_ incarnation: Incarnation, isFailure: Bool, node: inout MembershipState) {
        guard !node.isLeaving, incarnation.instance == node.table.ownIncarnation.instance,
            incarnation.counter >= node.table.ownIncarnation.counter
        else { return }
        guard !isFailure else {
            beginRevival(node: &node)
            return
        }
        guard revival == nil else { return }
        raiseIncarnation(after: incarnation.counter, node: &node)
    }

    private func raiseIncarnation(after counter: UInt32, node: inout MembershipState) {
        node.counters[.refutations] += 1
        node.table.update(0) {
            $0.member.incarnation.counter = Swift.max($0.member.incarnation.counter, counter) &+ 1
        }
        node.spread(.member(node.id))
        node.news.nextRound = node.now
    }

    private mutating func beginRevival(node: inout MembershipState) {
        guard revival == nil else { return }
        revival = Revival(started: node.now)
        pingForRevival(node: &node)
    }

    /// Contacts members again while too few have answered.
    func continueRevival(node: inout MembershipState) {
        if revival != nil { pingForRevival(node: &node) }
    }

    private func pingForRevival(node: inout MembershipState) {
        var chosen = node.chooseMembers(3) { $0.member.status.isPresent }
        if chosen.count < 2 {
            chosen = node.chooseMembers(3) { $0.member.status != .left }
        }
        for position in chosen {
            let member = node.table.entries[position].member
            node.contact(member.address, target: member.id)
        }
    }

    mutating func countForRevival(_ id: NodeID, node: inout MembershipState) {
        guard var revival else { return }
        revival.answers += 1
        let isSecondMember = revival.first != nil && revival.first != id
        if revival.first == nil { revival.first = id }
        let isEnough =
            isSecondMember
            || (revival.answers >= 3 && revival.started.duration(to: node.now) >= .seconds(1))
        self.revival = isEnough ? nil : revival
        if isEnough { raiseIncarnation(after: node.table.ownIncarnation.counter, node: &node) }
    }

    mutating func cancelRevival() { revival = nil }
}
