internal import Keys

/// Tracks how long each cause of an alarm has lasted, and returns the alarms whose cause has lasted
/// long enough.
package struct AlarmTracker: Sendable {
    /// A problem that exists now.
    package struct Cause: Equatable, Sendable {
        package var alarm: Alarm
        /// The node that reported it; nil if this node detected it.
        package var node: String?
        /// How long the problem has lasted, if its source reports that.
        package var age: Duration?
        package var raisedAfter: Duration

        package init(_ kind: AlarmKind, _ text: String, age: Duration? = nil) {
            alarm = Alarm(kind.rawValue, kind.severity, text)
            self.age = age
            raisedAfter = kind.raisedAfter
        }

        /// A cause whose text ends with what to do.
        ///
        /// - Parameter nodes: the nodes that have the problem.
        package static func advising(
            _ kind: AlarmKind, _ summary: String, todo: String? = nil, about nodes: [String] = []
        ) -> Cause {
            let todo = todo ?? kind.todo
            var cause = Cause(kind, "\(summary) \(todo)")
            cause.alarm.summary = summary
            cause.alarm.todo = todo
            cause.alarm.node = nodes.count == 1 ? nodes[0] : nil
            return cause
        }

        /// An alarm that another node has already raised.
        package init(_ alarm: Alarm, on node: String) {
            self.alarm = Alarm(alarm.name, alarm.severity, "\(node): \(alarm.text)")
            self.alarm.node = node
            if let todo = self.alarm.todo, alarm.text.hasSuffix(" \(todo)") {
                self.alarm.summary = String(self.alarm.text.dropLast(todo.count + 1))
            }
            self.node = node
            raisedAfter = .zero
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
            let key = Key(name: cause.alarm.name, node: cause.node)
            let seen = former[key] ?? uptime
            firstSeen[key] = seen
            let age = cause.age ?? (uptime - seen)
            guard age >= cause.raisedAfter else { return nil }
            var alarm = cause.alarm
            alarm.ageSeconds = Int(age / .seconds(1))
            return alarm
        }
    }
}
