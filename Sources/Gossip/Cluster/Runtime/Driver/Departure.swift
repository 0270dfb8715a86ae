package import Core

/// A planned departure. The node first waits until the view no longer needs it, then announces that
/// it leaves.
package struct Departure: Sendable {
    private let end: Instant

    /// A vote moves in one view, which may follow another one. Each takes three writes.
    private static let writesMax = 6
    /// The most that a slow disk adds to the wait.
    private static let diskTimeMax = Duration.seconds(30)
    /// The time in which the voters find their way around a disk that hangs.
    private static let detourTime = Duration.seconds(3)

    package init(drainTime: Duration, views: ViewMachine, now: Instant) {
        let diskTime = min(views.writes.writeTime * Self.writesMax, Self.diskTimeMax)
        end = now.advanced(by: drainTime + diskTime)
    }

    /// When the node leaves even if the view still needs it.
    package func deadline(by views: ViewMachine) -> Instant {
        let hasHungDisk = views.evidence.present.contains { $0.metadata.diskPace == .hung }
        return end.advanced(by: hasHungDisk ? Self.detourTime : .zero)
    }

    /// A voter that no other node replaces stays listed, and leaves at once.
    package func isDue(views: ViewMachine, now: Instant) -> Bool {
        now >= deadline(by: views) || !views.isNeeded || !views.seesMajority
    }
}
