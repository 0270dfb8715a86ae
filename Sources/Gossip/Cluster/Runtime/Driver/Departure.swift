package import Core

/// A planned departure. The node first waits until the view no longer needs it, then announces that
/// it leaves.
package struct Departure: Sendable {
    private let end: Instant

    /// A member that failed more recently than this may return soon, because only a link or a
    /// packet was lost.
    private static let returnTime = Duration.seconds(3)
    /// A vote moves in up to five views, and each takes three writes.
    private static let writesMax = 15
    /// The most that a slow disk adds to the wait.
    private static let diskTimeMax = Duration.seconds(30)

    package init(drainTime: Duration, views: ViewMachine, now: Instant) {
        let diskTime = min(views.writes.writeTime * Self.writesMax, Self.diskTimeMax)
        end = now.advanced(by: drainTime + diskTime)
    }

    /// When the node leaves even if the view still needs it. The voters take longer if they have to find
    /// their way around a disk that hangs.
    package func deadline(by views: ViewMachine) -> Instant {
        let hasHungDisk = views.evidence.present.contains { $0.metadata.diskPace == .hung }
        return end.advanced(by: hasHungDisk ? Self.returnTime : .zero)
    }

    /// The node may leave once one of these is true: the view has other voters and they have it on
    /// disk, no other node could become a voter, the whole cluster stops and its votes are on
    /// disks, or the deadline is reached.
    package func isDue(swim: SWIM, views: ViewMachine, now: Instant) -> Bool {
        guard now < deadline(by: views) else { return true }
        if let isNeeded = views.isNeededForStop(now: now) { return !isNeeded }
        let candidates = swim.table.entries.dropFirst().filter {
            $0.member.metadata.disk != 0 && $0.member.metadata.state != .draining
        }
        let mayAgree = views.seesMajority && candidates.contains { $0.member.status == .alive }
        let mayReturn = candidates.contains {
            $0.member.status == .suspect
                || $0.member.status == .failed && $0.since.duration(to: now) < Self.returnTime
        }
        return !(views.isNeeded && (mayAgree || mayReturn))
    }
}
