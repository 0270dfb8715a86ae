package import Core

/// A time zone: its offsets from UTC and the times at which they change.
package struct Zone: Equatable, Sendable {
    /// The name in the time zone database, such as `Asia/Tehran`.
    package let name: String
    /// The times at which the offset changes, in ascending order.
    let transitions: [Transition]
    /// The offset before the first transition.
    let earliestOffset: Int
    /// The rule for the time after the last transition; `nil` if the last offset stays.
    let rule: ZoneRule?

    struct Transition: Equatable, Sendable {
        /// The time in seconds since 1970, UTC.
        let at: Int64
        /// The new offset in seconds east of UTC.
        let offset: Int
    }

    /// The names of UTC, which need no file.
    static let utcNames = ["UTC", "Etc/UTC", "GMT", "Etc/GMT"]

    package static let utc = Zone(name: "UTC", transitions: [], earliestOffset: 0, rule: nil)

    /// Returns the offset at this time in seconds east of UTC.
    package func offset(at moment: Moment) -> Int {
        let seconds = moment.seconds
        guard let last = transitions.last else {
            return rule?.offset(at: seconds) ?? earliestOffset
        }
        if seconds >= last.at { return rule?.offset(at: seconds) ?? last.offset }
        let next = transitions.suffix(fromFirst: { $0.at > seconds }).startIndex
        return next == 0 ? earliestOffset : transitions[next - 1].offset
    }

    package func civil(at moment: Moment) -> CivilTime {
        CivilTime(wallSeconds: moment.seconds + Int64(offset(at: moment)))
    }

    /// If this local time occurs twice because clocks are set back, returns the second occurrence.
    func secondMoment(of civil: CivilTime) -> Moment? {
        let later = Moment(seconds: civil.wallSeconds - Int64(offsetAfter(civil.wallSeconds)))
        guard later > moment(of: civil), self.civil(at: later) == civil else { return nil }
        return later
    }

    /// Whether clocks change within a day of this one. `day` is counted from 1970.
    func changesClocks(nearDay day: Int) -> Bool {
        let midnight = Int64(day) * 86_400
        return offset(at: Moment(seconds: midnight - 86_400)) != offsetAfter(midnight + 86_400)
    }

    private func offsetAfter(_ wallSeconds: Int64) -> Int {
        offset(at: Moment(seconds: wallSeconds + 86_400))
    }

    /// Converts a local time. If it occurs twice because clocks are set back, returns the first
    /// occurrence. If it does not exist because clocks are set forward, returns the time as if they
    /// had not been.
    package func moment(of civil: CivilTime) -> Moment {
        let wall = civil.wallSeconds
        // No zone differs from UTC by a whole day, so these are the offsets before and after any
        // change.
        let before = offset(at: Moment(seconds: wall - 86_400))
        for candidate in [before, offsetAfter(wall)] {
            let moment = Moment(seconds: wall - Int64(candidate))
            if offset(at: moment) == candidate { return moment }
        }
        return Moment(seconds: wall - Int64(before))
    }
}
