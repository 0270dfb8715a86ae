internal import Core

/// Pings failed members, so that they return when a network split ends. It also pings members that have
/// stopped: one that returns without its files must find its cluster before it founds another.
struct Reconnector: Sendable {
    private(set) var nextContact = Instant.never

    /// Schedules the next contact, after a member has failed, and from the first view on.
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

    /// Contacts one failed member and one stopped one. This is repeated without an end, because a network
    /// split may last for days.
    mutating func contactAbsent(node: inout MembershipState) {
        let failed = node.chooseMembers(1) { $0.member.status == .failed }.first
        let stopped = node.chooseMembers(1) {
            $0.member.status == .left && !$0.member.isLaunched && !$0.member.metadata.isRetiring
        }.first
        for case let position? in [failed, stopped] {
            let member = node.table.entries[position].member
            node.contact(member.address, target: member.id)
        }
        nextContact = node.now
        scheduleContact(node: &node)
    }
}
