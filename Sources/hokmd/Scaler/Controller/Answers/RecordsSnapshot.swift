package import Core
package import JSON
package import Monitoring

/// A copy of a scaler's records, from which a call is answered outside of the scaler's event loop.
package struct RecordsSnapshot: Sendable {
    /// The name of this node.
    var source: String
    var records: ClusterRecords
    var comparisons: ComparisonSchedule
    var machine: ScalerMachine

    var now: Moment { machine.now }

    package var timeline: Timeline { records.timeline }
    package var policies: PoliciesReport { PoliciesAnswer(snapshot: self).report }

    package func history(_ range: HistoryRange) -> JSONValue {
        HistoryAnswer(snapshot: self).json(range)
    }

    /// A page of the load in each minute; by default the newest.
    package func minutes(before end: Moment?) -> JSONValue {
        records.history.demand.page(before: end ?? Moment(minute: now.minute + 1))
    }

    package func events(_ range: HistoryRange, of kind: TimelineEvent.Kind?) -> JSONValue {
        EventsAnswer(snapshot: self).json(range, of: kind)
    }

    package func costs(days: Int) -> CostsReport {
        CostsAnswer(snapshot: self).report(days: Int64(days))
    }
}

/// A number as the scaler's answers show it. The default is for amounts of money.
func rounded(_ value: Double?, digits: Int = 6) -> Double? {
    JSONValue.rounded(value, digits: digits).double
}
