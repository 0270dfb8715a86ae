/// A problem that exists now.
package struct AlarmCause: Equatable, Sendable {
    package var alarm: Alarm
    /// The node that reported it; nil if this node detected it.
    package var node: String?
    /// How long the problem has lasted, if its source reports that.
    package var age: Duration?
    package var raisedAfter: Duration
    /// How long the alarm stays raised after the cause has ended.
    package var endsAfter = Duration.zero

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
    ) -> AlarmCause {
        let todo = todo ?? kind.todo
        var cause = AlarmCause(kind, "\(summary) \(todo)")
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
