internal import Gateway
package import Link
package import Monitoring
internal import Rooms

/// Converts the counts of matches, visits and cost into metric families.
package enum UsageCollectors {
    static func players(_ loops: [GatewayCounters]) -> [MetricFamily] {
        func total(_ event: GatewayCounters.Event) -> Double {
            Double(loops.reduce(0) { $0 + $1[event] })
        }
        let stays = loops.reduce(StayHistogram()) { $0 + $1.stays }
        return [
            MetricFamily(
                "hokmd_gateway_resumes_total", .counter,
                "Attempts to return to a seat, by outcome.", by: "outcome",
                [
                    ("done", total(.resumesOk)), ("failed", total(.resumesUnavailable)),
                    ("expired", total(.resumesBadToken)),
                ]),
            MetricFamily(
                "hokmd_gateway_session_seconds", .histogram,
                "How long connections stayed in a room.",
                samples: HistogramCell.samples(
                    bounds: StayHistogram.boundsSeconds.map { Double($0) }, counts: stays.counts,
                    sum: Double(stays.sumMilliseconds) / 1_000)),
            MetricFamily(
                "hokmd_gateway_answers_total", .counter,
                "Moves and requests for a seat, by whether they were served within a second.",
                by: "outcome",
                [("in_time", total(.answeredInTime)), ("missed", total(.answersMissed))]),
            MetricFamily(
                "hokmd_visitors_returned_total", .counter,
                "Visitors whose previous visit was at most this long ago.", by: "within",
                [("1d", total(.visitorsBackIn1Day)), ("7d", total(.visitorsBackIn7Days))]),
        ]
    }

    static func matches(_ counters: RoomCounters) -> [MetricFamily] {
        [
            MetricFamily(
                "hokmd_matches_started_total", .counter, "Matches that started here.",
                Double(counters.matchesStarted)),
            MetricFamily(
                "hokmd_matches_ended_total", .counter, "Matches that ended here, by outcome.",
                by: "outcome",
                [
                    ("completed", Double(counters.matchesCompleted)),
                    ("abandoned", Double(counters.matchesAbandoned)),
                    ("lost", Double(counters.matchesLost)),
                ]),
            MetricFamily(
                "hokmd_rooms_moved_total", .counter,
                "Rooms that this server had to take over, by outcome.", by: "outcome",
                [("done", Double(counters.roomsTakenOver)), ("failed", Double(counters.roomsLost))]),
        ]
    }

    /// Metrics of the active scaler. An amount that the policy does not configure has none.
    package static func scaler(_ figures: ClusterFigures) -> [MetricFamily] {
        let cost = figures.cost
        let amounts: [(String, String, Double?)] = [
            ("cost_today", "The cost of servers since midnight UTC.", cost?.today),
            ("cost_forecast", "The expected cost of servers for the whole day.", cost?.forecast),
            ("budget", "The budget for a day.", cost?.budget),
            ("revenue_per_match", "The configured revenue of a match.", cost?.revenuePerMatch),
        ]
        let short = MetricFamily(
            "hokmd_scaler_short_seconds_total", .counter, "Time with more players than seats.",
            Double(figures.shortSeconds))
        return [short]
            + amounts.compactMap { name, help, amount in
                guard let cost, let amount else { return nil }
                return MetricFamily(
                    "hokmd_scaler_\(name)", .gauge, help, by: "currency", [(cost.currency, amount)])
            }
    }
}
