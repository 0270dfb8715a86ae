package import JSON

/// A warning or critical alarm that is over.
package struct EndedAlarm: AdminReport {
    package var name: String
    /// When it began, in nanoseconds since 1970.
    package var since: Int64
    package var seconds: Int

    /// Returns nil if all warnings and critical alarms of `before` are still active.
    ///
    /// - Parameter now: nanoseconds since 1970.
    package init?(before: [Alarm], after: [Alarm], now: Int64) {
        let ended = before.first { alarm in
            alarm.severity != .info && !after.contains { $0.name == alarm.name }
        }
        guard let ended else { return nil }
        name = ended.name
        seconds = max(1, ended.ageSeconds ?? 0)
        since = now - Int64(seconds) * 1_000_000_000
    }

    package func write(to writer: inout JSONWriter) {
        writer.beginObject()
        writer.member("name", name)
        writer.member("since", RFC3339.text(nanoseconds: since))
        writer.member("seconds", seconds)
        writer.endObject()
    }
}
