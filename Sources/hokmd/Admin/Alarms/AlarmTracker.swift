/// Tracks how long each cause of an alarm has lasted, and returns the alarms whose cause has lasted
/// long enough.
package struct AlarmTracker: Sendable {
    /// A problem that exists now.
    package struct Cause: Equatable, Sendable {
        package var name: String
        package var severity: Alarm.Severity
        package var text: String
        /// The node that reported it; nil if this node detected it.
        package var node: String?
        /// How long the problem has lasted, if its source reports that.
        package var age: Duration?
        package var raisedAfter: Duration

        package init(_ kind: AlarmKind, _ text: String, age: Duration? = nil) {
            (name, severity, raisedAfter) = (kind.rawValue, kind.severity, kind.raisedAfter)
            (self.text, self.age) = (text, age)
        }

        /// An alarm that another node has already raised.
        package init(_ alarm: Alarm, on node: String) {
            (name, severity, raisedAfter) = (alarm.name, alarm.severity, .zero)
            (self.text, self.node) = ("\(node): \(alarm.text)", node)
            age = alarm.ageSeconds.map { .seconds($0) }
        }
    }

    private struct Key: Hashable {
        var name: String
        var node: String?
    }

    private var firstSeen: [Key: Duration] = [:]

    package init() {}

    /// Updates the causes and returns the active alarms.
    ///
    /// - Parameters:
    ///   - causes: all current causes, at most one per name and node. A cause that is missing has
    ///     ended.
    ///   - uptime: how long this node has been running. It never decreases, even if the system
    ///     clock is changed.
    package mutating func update(_ causes: [Cause], uptime: Duration) -> [Alarm] {
        let former = firstSeen
        firstSeen.removeAll(keepingCapacity: true)
        return causes.compactMap { cause in
            let key = Key(name: cause.name, node: cause.node)
            let seen = former[key] ?? uptime
            firstSeen[key] = seen
            let age = cause.age ?? (uptime - seen)
            guard age >= cause.raisedAfter else { return nil }
            return Alarm(
                cause.name, cause.severity, cause.text, ageSeconds: Int(age / .seconds(1)))
        }
    }
}
