package import Policy

/// The load metrics of one minute, as means over its seconds.
package struct MinuteRecord: Equatable, Sendable {
    /// Minutes since 1970.
    package var minute: Int64
    package var metrics: ClusterMetrics

    package init(minute: Int64, metrics: ClusterMetrics) {
        self.minute = minute
        self.metrics = metrics
    }

    package var moment: Moment { Moment(seconds: minute * 60) }
}

extension [MinuteRecord] {
    /// The minutes as a CSV table; see `MinuteTable.csv`.
    package var csv: String {
        var table = MinuteTable()
        for record in self { table.append(record) }
        return table.csv
    }
}
