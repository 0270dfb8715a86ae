package import JSON

/// A decision of the scaler, including decisions to change nothing.
package struct DecisionReport: AdminReport {
    package struct Metric: Equatable, Sendable {
        package var name: String
        package var value: Double

        package init(_ name: String, _ value: Double) {
            self.name = name
            self.value = value
        }
    }

    /// RFC 3339, UTC.
    package var at: String
    package var ageSeconds: Int
    /// `add`, `remove`, `none`.
    package var action: String
    package var count: Int
    package var rule: String?
    package var reason: String
    package var metrics: [Metric]
    /// The number of all servers before and after the decision; nil if unknown.
    package var from: Int?
    package var to: Int?
    package var result: DecisionResult?

    package init(
        at: String, ageSeconds: Int, action: String, count: Int, rule: String?, reason: String,
        metrics: [Metric] = []
    ) {
        self.at = at
        self.ageSeconds = ageSeconds
        self.action = action
        self.count = count
        self.rule = rule
        self.reason = reason
        self.metrics = metrics
    }

    package func write(to writer: inout JSONWriter) {
        writer.beginObject()
        writer.member("at", at)
        writer.member("age_seconds", ageSeconds)
        writer.member("action", action)
        writer.member("count", count)
        writer.member("rule", rule)
        writer.member("reason", reason)
        writer.key("figures")
        writer.beginObject()
        for metric in metrics {
            writer.key(text: metric.name)
            writer.double(metric.value)
        }
        writer.endObject()
        if let from, let to {
            writer.member("from", from)
            writer.member("to", to)
            writer.member("result", report: result)
        }
        writer.endObject()
    }
}
