internal import Core
internal import Policy

/// Raises an alarm when its cause has lasted for a time, and ends it when the cause has been gone
/// for a time.
struct AlarmRegister: Equatable, Sendable {
    private struct Entry: Equatable, Sendable {
        var since: Moment
        /// When the cause was last seen.
        var seenAt: Moment
        var text: String
        var isRaised = false
    }

    private var entries: [ScalerAlarm: Entry] = [:]

    /// The raised alarms, in the order of their declaration.
    var raised: [RaisedAlarm] {
        ScalerAlarm.allCases.compactMap { alarm in
            guard let entry = entries[alarm], entry.isRaised else { return nil }
            return RaisedAlarm(alarm: alarm, since: entry.since, text: entry.text)
        }
    }

    /// - Parameters:
    ///   - causes: all present causes, each with its text.
    ///   - isActing: whether this scaler is active. One that is not ends its alarms immediately,
    ///     since the active scaler raises its own.
    /// - Returns: the alarms that were raised or ended.
    mutating func update(
        _ causes: [ScalerAlarm: String], at now: Moment, isActing: Bool
    ) -> [(alarm: ScalerAlarm, isRaised: Bool)] {
        var changes: [(alarm: ScalerAlarm, isRaised: Bool)] = []
        for alarm in ScalerAlarm.allCases {
            if let text = causes[alarm] {
                var entry = entries[alarm] ?? Entry(since: now, seenAt: now, text: text)
                entry.seenAt = now
                entry.text = text
                if !entry.isRaised, now - entry.since >= alarm.raisedAfter {
                    entry.isRaised = true
                    changes.append((alarm, true))
                }
                entries[alarm] = entry
            } else if let entry = entries[alarm] {
                let isOver =
                    !entry.isRaised || !isActing || now - entry.seenAt >= alarm.endsAfter
                guard isOver else { continue }
                entries[alarm] = nil
                if entry.isRaised { changes.append((alarm, false)) }
            }
        }
        return changes
    }

    mutating func mapTimes(_ map: (Moment) -> Moment) {
        entries = entries.mapValues { entry in
            var entry = entry
            entry.since = map(entry.since)
            entry.seenAt = map(entry.seenAt)
            return entry
        }
    }
}
