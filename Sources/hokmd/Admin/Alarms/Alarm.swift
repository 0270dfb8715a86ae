package import JSON

/// A problem that an operator should look at, as reports show it.
package struct Alarm: AdminReport {
    package enum Severity: String, Equatable, Sendable, CaseIterable {
        /// `info` needs no action.
        case info, warning, critical
    }

    /// Lower-case words, such as `no_quorum`. A node of another version may report a name that
    /// `AlarmKind` lacks.
    package var name: String
    package var severity: Severity
    /// One or two sentences for people: what is wrong, with numbers, and what to do.
    package var text: String
    /// How long the alarm has been active; nil if unknown.
    package var ageSeconds: Int?
    /// What is wrong, without the advice.
    package var summary: String
    /// What the operator should do; nil for an alarm that this version does not know.
    package var todo: String?
    /// The node that the alarm is about; nil if it is about several, or about the cluster.
    package var node: String?

    package init(_ name: String, _ severity: Severity, _ text: String, ageSeconds: Int? = nil) {
        summary = text
        todo = AlarmKind(rawValue: name)?.todo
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
        writer.member("summary", summary)
        writer.member("todo", todo)
        writer.member("node", node)
        writer.member("since", ageSeconds.map(Self.time(secondsAgo:)))
        writer.member("age_seconds", ageSeconds)
        writer.endObject()
    }

    private static func time(secondsAgo age: Int) -> String {
        RFC3339.text(nanoseconds: SystemClock.nanoseconds - Int64(age) * 1_000_000_000)
    }
}
