/// Metrics that are recorded as events happen, because no other part of the node counts them. All
/// of them are exported from the start, so that alerts also work before the first event.
package struct NodeMetrics: Sendable {
    /// Time from the arrival of a move to its acknowledgement.
    package let commits = HistogramCell()
    /// For each room, the time from the loss of its owner to the first commit of its successor.
    package let failovers = HistogramCell(bounds: NodeMetrics.pauseBounds)
    /// How long rooms were paused, for any reason.
    package let pauses = HistogramCell(bounds: NodeMetrics.pauseBounds)
    /// How long the node's store took for a write.
    package let storeWrites = HistogramCell()
    package let tlsFailures = CounterCell()
    package let scalings = CounterCell()
    package let scalingFailures = CounterCell()
    /// Scaler actions whose outcome is unknown.
    package let scalingsUnknown = CounterCell()
    /// In seconds. Only the event loop of the rooms raises it.
    private let longestPause = GaugeCell()
    /// NaN without a certificate.
    private let certificateExpiry = GaugeCell()

    /// In seconds, for interruptions that players notice: 50 ms to a minute.
    private static let pauseBounds = [0.05, 0.1, 0.25, 0.5, 1, 2, 3, 5, 10, 30, 60]

    package init(_ registry: MetricsRegistry) {
        certificateExpiry.set(.nan)
        let metrics = self
        registry.collect { metrics.families }
    }

    private var families: [MetricFamily] {
        let expiry = certificateExpiry.value
        return [
            commits.family(
                "hokmd_commit_seconds", "Time from a move's arrival to its acknowledgement."),
            failovers.family(
                "hokmd_failover_seconds",
                "Time from an owner's loss to its successor's first commit."),
            pauses.family("hokmd_room_pause_seconds", "How long rooms were paused."),
            storeWrites.family(
                "hokmd_store_write_seconds",
                "Time of a write to the store of rooms, with its fsync."),
            MetricFamily(
                "hokmd_tls_failures_total", .counter, "TLS handshakes that failed.",
                Double(tlsFailures.value)),
            MetricFamily(
                "hokmd_scaler_actions_total", .counter, "Scaler actions, by outcome.",
                by: "outcome",
                [
                    ("done", Double(scalings.value)), ("failed", Double(scalingFailures.value)),
                    ("unknown", Double(scalingsUnknown.value)),
                ]),
            MetricFamily(
                "hokmd_tls_certificate_expiry_timestamp_seconds", .gauge,
                "When the players' certificate expires, in seconds since 1970.",
                samples: expiry.isNaN ? [] : [MetricFamily.Sample(expiry)]),
        ]
    }

    /// Records an interruption of a room in `pauses` or `failovers`.
    package func record(pause: Duration, in histogram: HistogramCell) {
        histogram.record(pause)
        longestPause.set(max(longestPause.value, pause / .seconds(1)))
    }

    /// Returns the longest interruption of a room since the previous call.
    package func takeLongestPause() -> Duration { .seconds(longestPause.take()) }

    /// Sets the expiry time of the players' certificate, in seconds since 1970. Without a
    /// certificate the metric does not exist, so no alert on it can fire.
    package func certificateExpires(at seconds: Int64) {
        certificateExpiry.set(Double(seconds))
    }
}
