import Admin
import Core
import Delivery
import Logging

/// Where a node posts events, and which ones.
struct SiteWebhook: Sendable {
    let sender: WebhookSender
    /// The address, as far as it is not secret.
    let address: String
    let events: Set<WebhookEvent>
}

extension Settings {
    /// Whether this node can post events to the site.
    var deliversResults: Bool { site.webhookURL != nil && stateDirectory != nil }

    /// Nil without a `webhook-url`. It reads the secret file, which blocks.
    func makeWebhook(log: Logger) throws(Failure) -> SiteWebhook? {
        guard let url = site.webhookURL, let file = site.webhookSecretFile else { return nil }
        guard let address = WebhookAddress(url.text) else {
            throw Failure(.badConfiguration, "webhook-url: expected \(WebhookAddress.forms)")
        }
        do throws(WebhookSecrets.FileError) {
            return SiteWebhook(
                sender: try WebhookSender(
                    to: address, secretFile: file.text,
                    authorizationFile: site.webhookAuthorizationFile?.text, log: log),
                address: address.description, events: Set(site.webhookEvents + [.matchEnded]))
        } catch { throw Failure(.badConfiguration, error.description) }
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
            _ = try WebhookSecrets(path: path, authorization: site.webhookAuthorizationFile?.text)
            return path
        }
    }
}

extension StoreService {
    var families: [MetricFamily] {
        let totals = meter.totals
        let storage = [
            MetricFamily(
                "hokmd_results_bytes", .gauge, "The size of this node's stored results.",
                Double(totals.bytes)),
            MetricFamily(
                "hokmd_results_pruned_total", .counter,
                "Results and events that were deleted for their age or for space.",
                Double(totals.pruned)),
        ]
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
