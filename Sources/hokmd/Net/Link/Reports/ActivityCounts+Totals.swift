/// The counts as `/v1/history` shows them under `totals`. Nodes and scalers both answer that route.
extension ActivityCounts {
    public var totals: [(name: StaticString, value: Double?)] {
        let counts: [(StaticString, Int)] = [
            ("connections_new", self[.connections]),
            ("resumes", self[.resumesDone] + self[.resumesFailed]),
            ("resumes_failed", self[.resumesFailed]),
            ("messages", self[.messages]),
            ("refused", self[.refused]),
            ("requests_in_time", self[.answeredInTime]),
            ("requests_missed", self[.answersMissed]),
            ("down_seconds", self[.secondsDown]),
            ("server_errors", self[.serverErrors]),
            ("turned_away", turnedAway),
            ("rooms_moved", self[.roomsMoved]),
            ("rooms_move_failed", self[.roomsLost]),
            ("rooms_restored", self[.roomsRestored]),
            ("rooms_dealt_anew", self[.roomsDealtAnew]),
            ("matches_started", self[.matchesStarted]),
            ("matches_completed", self[.matchesCompleted]),
            ("matches_abandoned", self[.matchesAbandoned]),
            ("matches_lost", self[.matchesLost]),
            ("visitors", self[.visitors]),
            ("returned_1d", self[.returnedWithinDay]),
            ("returned_7d", self[.returnedWithinWeek]),
        ]
        var totals: [(name: StaticString, value: Double?)] = counts.map { ($0, Double($1)) }
        totals.append(("stay_median_seconds", medianStaySeconds?.rounded()))
        return totals
    }

    /// The most frequent reason for a refused connection; nil if none was refused.
    public var turnedAwayReason: String? {
        let reasons: [(name: String, kind: Kind)] = [
            ("connection_limit", .turnedAwayConnectionLimit),
            ("address_limit", .turnedAwayAddressLimit), ("origin", .turnedAwayOrigin),
        ]
        return turnedAway == 0 ? nil : reasons.max { self[$0.kind] < self[$1.kind] }?.name
    }
}
