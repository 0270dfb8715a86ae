import Keys
import Logging
import StorePostgres
import StoreRuntime
import StoreSQLite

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

extension Settings {
    /// Nil without the option, and on a node that can't be a replica. Under systemd, a launched server has a state
    /// directory and its scaler's configuration. It reads the file, which blocks.
    func storeURL() throws(Failure) -> PostgresURL? {
        guard let path = site.storeURLFile?.text, stateDirectory != nil, !isLaunched else {
            return nil
        }
        do { return try PostgresURL(file: path) } catch {
            throw Failure(.badConfiguration, "store-url-file \(path): \(error.reason)")
        }
    }

    func postgresStore(
        at url: PostgresURL, keyring: Keyring, timeLimit: Duration = PostgresSession.nodeTimeLimit
    ) -> PostgresStore {
        PostgresStore(
            PostgresSession(url, timeLimit: timeLimit), sizeMax: site.resultsSize.bytes,
            keyring: keyring)
    }

    func replicaFile(in folder: String, keyring: Keyring) -> ReplicaFile {
        ReplicaFile(folder: folder, sizeMax: site.resultsSize.bytes, keyring: keyring)
    }
}
