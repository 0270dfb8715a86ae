package import Monitoring

extension StoreService {
    package var families: [MetricFamily] {
        let totals = meter.totals
        var storage = [
            MetricFamily(
                "hokmd_results_bytes", .gauge, "The size of this node's stored results.",
                Double(totals.bytes)),
            MetricFamily(
                "hokmd_results_pruned_total", .counter,
                "Results and events that were deleted for their age or for space.",
                Double(totals.pruned)),
        ]
        if let age = totals.backupAgeSeconds {
            storage.append(
                MetricFamily(
                    "hokmd_backup_age_seconds", .gauge, "The age of this node's latest backup.",
                    Double(age)))
        }
        guard site != nil else { return storage }
        return storage + [
            MetricFamily(
                "hokmd_webhook_sender", .gauge, "Whether this node sends the webhooks.",
                totals.isSender ? 1 : 0),
            MetricFamily(
                "hokmd_webhook_requests_total", .counter, "Requests to the site.", by: "outcome",
                [
                    ("accepted", Double(totals.acceptedRequests)),
                    ("failed", Double(totals.failedRequests)),
                ]),
            MetricFamily(
                "hokmd_webhook_undelivered_events", .gauge,
                "Events that the site has not accepted.",
                Double(totals.backlog?.count ?? 0)),
            MetricFamily(
                "hokmd_webhook_oldest_undelivered_seconds", .gauge,
                "The age of the oldest of these events.", Double(totals.backlog?.ageSeconds ?? 0)),
        ]
    }
}
