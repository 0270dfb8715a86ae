internal import Core

/// Pings failed members, so that they return when a network split ends.
struct Reconnector: Sendable {
    private(set) var nextContact = Instant.never

    /// Schedules the next contact, after a member has failed.
    mutating func scheduleContact(node: inout MembershipState) {
        let wait = min(
            node.timing.contactMax,
            max(node.timing.contactMin, node.timing.contactPerMember.times(node.table.presentCount))
        )
        let next = node.now.advanced(by: node.generator.duration(in: (wait / 2)...(wait * 3 / 2)))
        // Keep a running timer if it ends earlier, for example one that was started when the
        // cluster was smaller.
        nextContact = nextContact > node.now ? min(nextContact, next) : next
    }

    /// Contacts one failed member. This is repeated without an end, because a network split may
    /// last for days.
    mutating func contactFailed(node: inout MembershipState) {
        let chosen = node.chooseMembers(1) { $0.member.status == .failed }
        if let position = chosen.first {
            let member = node.table.entries[position].member
            node.contact(member.address, target: member.id)
        }
        nextContact = node.now
        scheduleContact(node: &node)
    }
}
