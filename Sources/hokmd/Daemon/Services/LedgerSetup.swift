import Admin
import Core
import Gossip
import Ledger
import Logging

extension Settings {
    /// Whether this node can post events to the site.
    var deliversResults: Bool { site.webhookURL != nil && stateDirectory != nil }

    /// The ledger of a node that has a state directory. It reads the secret file, which blocks.
    func makeLedger(gossip: GossipService, log: Logger) throws(Failure) -> LedgerService? {
        guard let folder = stateDirectory?.text else { return nil }
        var options = LedgerService.Options(folder: folder, sizeMax: site.resultsSize.bytes)
        if let url = site.webhookURL, let file = site.webhookSecretFile {
            guard let address = WebhookAddress(url.text) else {
                throw Failure(.badConfiguration, "webhook-url: expected \(WebhookAddress.forms)")
            }
            do throws(WebhookSecrets.FileError) {
                options.webhook = try WebhookSender(to: address, secretFile: file.text, log: log)
            } catch { throw Failure(.badConfiguration, error.description) }
            options.site = address.description
            options.events = Set(site.webhookEvents + [.matchEnded])
        }
        options.announceFull = { isFull in gossip.update { $0.isLedgerFull = isFull } }
        return LedgerService(node: gossip.snapshot.own.id, options, logger: log)
    }

    /// Checks the webhook's secret file; nil without one.
    var webhookFinding: CheckFinding? {
        guard let path = site.webhookSecretFile?.text else { return nil }
        let subject = "webhook secrets"
        guard deliversResults else {
            return CheckFinding(
                subject, .ok, "not needed: only nodes with a state-dir send webhooks")
        }
        return .of(subject) {
            _ = try WebhookSecrets(path: path)
            return path
        }
    }
}

extension LedgerService {
    var families: [MetricFamily] {
        let totals = totals
        let storage = [
            MetricFamily(
                "hokmd_results_bytes", .gauge, "The size of this node's stored results.",
                Double(totals.bytes)),
            MetricFamily(
                "hokmd_results_pruned_total", .counter,
                "Results and events that were deleted for their age or for space.",
                Double(totals.pruned)),
        ]
        guard options.webhook != nil else { return storage }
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
