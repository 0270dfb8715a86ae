/// The alarms that are active, as one node sees them.
package struct ActiveAlarms: Sendable {
    /// Alarms about the cluster, which each node detects itself.
    package var ofCluster: [Alarm]
    /// Alarms about this node, which it must report to the others.
    package var ofNode: [Alarm]
    /// Alarms that other nodes reported about themselves.
    package var elsewhere: [Alarm]
    package var lastEnded: EndedAlarm?

    package init(ofCluster: [Alarm] = [], ofNode: [Alarm] = [], elsewhere: [Alarm] = []) {
        self.ofCluster = ofCluster
        self.ofNode = ofNode
        self.elsewhere = elsewhere
    }

    /// The most severe alarms come first.
    package var all: [Alarm] {
        let all = ofCluster + ofNode + elsewhere
        return Alarm.Severity.allCases.reversed().flatMap { severity in
            all.filter { $0.severity == severity }
        }
    }
}
