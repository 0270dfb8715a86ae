internal import Core

/// A problem that an operator should look at, as reports show it.
package struct Alarm: Codable, Equatable, Sendable {
    package enum Severity: String, Codable, Sendable, CaseIterable {
        /// `info` needs no action.
        case info, warning, critical
    }

    /// Lower-case words, such as `no_quorum`. A node of another version may report a name that
    /// `AlarmKind` lacks.
    package var name: String
    package var severity: Severity
    /// One or two sentences for people: what is wrong, with numbers, and what to do.
    package var text: String
    /// What is wrong, without the advice.
    package var summary: String?
    /// What the operator should do; nil for an alarm that this version does not know.
    package var todo: String?
    /// The node that the alarm is about; nil if it is about several, or about the cluster.
    package var node: String?
    /// When the alarm began, in RFC 3339. Only `reported(at:)` sets it.
    private var since: String?
    /// How long the alarm has been active; nil if unknown.
    package var ageSeconds: Int?

    package init(_ name: String, _ severity: Severity, _ text: String, ageSeconds: Int? = nil) {
        summary = text
        todo = AlarmKind(rawValue: name)?.todo
        self.name = name
        self.severity = severity
        self.text = text
        self.ageSeconds = ageSeconds
    }

    /// - Parameter now: nanoseconds since 1970.
    package func reported(at now: Int64) -> Alarm {
        var alarm = self
        alarm.since = ageSeconds.map { RFC3339.text(nanoseconds: now - Int64($0) * 1_000_000_000) }
        return alarm
    }
}

/// A warning or critical alarm that is over.
package struct EndedAlarm: Codable, Equatable, Sendable {
    package var name: String
    /// When it began, in RFC 3339.
    package var since: String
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
        since = RFC3339.text(nanoseconds: now - Int64(seconds) * 1_000_000_000)
    }
}
