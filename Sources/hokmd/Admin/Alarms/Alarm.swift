package import JSON

/// A problem that an operator should look at, as reports show it.
package struct Alarm: AdminReport {
    package enum Severity: String, Equatable, Sendable, CaseIterable {
        case warning, critical
    }

    /// Lower-case words, such as `no_quorum`. A node of another version may report a name that
    /// `AlarmKind` lacks.
    package var name: String
    package var severity: Severity
    /// One or two sentences for people: what is wrong, with numbers, and what to do.
    package var text: String
    /// How long the alarm has been active; nil if unknown.
    package var ageSeconds: Int?

    package init(_ name: String, _ severity: Severity, _ text: String, ageSeconds: Int? = nil) {
        self.name = name
        self.severity = severity
        self.text = text
        self.ageSeconds = ageSeconds
    }

    package func write(to writer: inout JSONWriter) {
        writer.beginObject()
        writer.member("name", name)
        writer.member("severity", severity.rawValue)
        writer.member("text", text)
        writer.member("since", ageSeconds.map(Self.time(secondsAgo:)))
        writer.member("age_seconds", ageSeconds)
        writer.endObject()
    }

    private static func time(secondsAgo age: Int) -> String {
        RFC3339.text(nanoseconds: SystemClock.nanoseconds - Int64(age) * 1_000_000_000)
    }
}
