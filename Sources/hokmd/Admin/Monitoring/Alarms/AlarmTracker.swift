/// Raises an alarm when its cause has lasted for a time, and ends it when the cause has been gone for a time.
package struct AlarmTracker<Time: InstantProtocol<Duration>>: Sendable {
    package struct Entry: Sendable {
        package fileprivate(set) var cause: AlarmCause
        /// When the cause was first seen.
        package fileprivate(set) var since: Time
        fileprivate var seenAt: Time
        fileprivate var isRaised = false

        fileprivate func has(_ other: AlarmCause) -> Bool {
            cause.alarm.name == other.alarm.name && cause.node == other.node
        }

        fileprivate func age(at now: Time) -> Duration { cause.age ?? since.duration(to: now) }
    }

    private var entries: [Entry] = []

    package init() {}

    package var raised: [Entry] { entries.filter { $0.isRaised } }

    /// Updates the causes and returns the raised alarms.
    ///
    /// - Parameters:
    ///   - causes: all present causes, at most one per name and node.
    ///   - endsAtOnce: whether an alarm without a cause ends now, whatever its `endsAfter` is.
    @discardableResult
    package mutating func update(_ causes: [AlarmCause], at now: Time, endsAtOnce: Bool = false)
        -> [Alarm]
    {
        let present = causes.map { cause in
            var entry =
                entries.first { $0.has(cause) } ?? Entry(cause: cause, since: now, seenAt: now)
            // A source that reports the age may report a younger cause next.
            let staysRaised = entry.isRaised && cause.age == nil
            entry.cause = cause
            entry.seenAt = now
            entry.isRaised = staysRaised || entry.age(at: now) >= cause.raisedAfter
            return entry
        }
        let ending = raised.filter { entry in
            !endsAtOnce && !causes.contains(where: entry.has)
                && entry.seenAt.duration(to: now) < entry.cause.endsAfter
        }
        entries = present + ending
        return raised.map { entry in
            var alarm = entry.cause.alarm
            alarm.ageSeconds = Int(entry.age(at: now) / .seconds(1))
            return alarm
        }
    }

    /// Follows a jump of the clock.
    package mutating func mapTimes(_ map: (Time) -> Time) {
        for index in entries.indices {
            entries[index].since = map(entries[index].since)
            entries[index].seenAt = map(entries[index].seenAt)
        }
    }
}
