internal import Core
internal import NIOCore

/// A planned departure. The node first waits until the view no longer needs it, then announces that
/// it leaves.
struct Departure {
    /// When the node leaves even if the view still needs it.
    let deadline: Instant
    /// Completes with the names of the members that have not acknowledged the departure.
    let promise: EventLoopPromise<[String]>

    /// A member that failed more recently than this may return soon, because only a link or a
    /// packet was lost.
    private static let returnTime = Duration.seconds(3)

    /// The node may leave once one of these is true: the view has other voters and they have it on
    /// disk, no other node could become a voter, or the deadline is reached.
    func isDue(table: MemberTable, views: ViewMachine, now: Instant) -> Bool {
        let candidates = table.entries.dropFirst().filter {
            $0.member.metadata.disk != 0 && $0.member.metadata.state != .draining
        }
        let mayAgree = views.seesMajority && candidates.contains { $0.member.status == .alive }
        let mayReturn = candidates.contains {
            $0.member.status == .suspect
                || $0.member.status == .failed && $0.since.duration(to: now) < Self.returnTime
        }
        let isNeeded = views.isNeeded && (mayAgree || mayReturn)
        return !isNeeded || now >= deadline
    }
}
