internal import Core
package import StoreMessages

/// Decides when an entry is sent again, and when it is given up.
///
/// An entry's age is the sum of its delays, so no time of day is involved. The schedule is in the
/// storage, so a backlog needs no memory.
package enum RetrySchedule {
    /// An entry waits a quarter of its age, within these limits.
    package static let delays = Duration.seconds(2)...Duration.seconds(3_600)
    /// The first failure after this age is the last, unless the entry has a stake.
    private static let ageMax = Duration.seconds(3 * 86_400)

    /// The time of the next attempt after a failed one, if there is one, and the entry's age then.
    package static func retry(
        of entry: SiteEntry, after outcome: DeliveryOutcome, waited: Duration,
        now: ScheduleTime
    ) -> (due: ScheduleTime?, waited: Duration) {
        let key = entry.key
        let age = min(waited, ageMax)
        var delay = min(
            max(.milliseconds(age.wholeMilliseconds / 4), Self.delays.lowerBound),
            Self.delays.upperBound)
        // The jitter keeps entries that have failed together from returning together.
        let hash = ShortHash.number(of: Array("\(key) \(now.milliseconds)".utf8))
        delay -= .milliseconds(hash % UInt64(delay.wholeMilliseconds / 4))
        if case .refused(_, let wait?) = outcome {
            delay = max(delay, min(wait, Self.delays.upperBound))
        }
        let isOver = age >= Self.ageMax && !entry.hasStake
        return (isOver ? nil : now + delay, age + delay)
    }

}
