import ClusterConfiguration
import Keys
import Logging
import StoreMessages
import StorePostgres
import StoreRuntime
import StoreSQLite

extension Settings {
    /// Whether this node can post events to the site.
    var deliversResults: Bool { site.webhookURL != nil && stateDirectory != nil }

    /// Nil without a `webhook-url`.
    func makeWebhook(log: Logger) throws(Failure) -> SiteWebhook? {
        guard let url = site.webhookURL, let secrets = try webhookSecrets() else { return nil }
        guard let address = WebhookAddress(url.text) else {
            throw Failure(.badConfiguration, "webhook-url: expected \(WebhookAddress.forms)")
        }
        return SiteWebhook(
            sender: WebhookSender(to: address, secrets: secrets, log: log),
            address: address.description, events: Set(site.webhookEvents + [.matchEnded]))
    }

    func webhookSecrets() throws(Failure) -> WebhookSecrets? {
        guard let text = content(of: \.site.webhookSecretFile) else { return nil }
        return try failing(as: .badConfiguration) {
            let header = try content(of: \.site.webhookAuthorizationFile).map {
                try WebhookSecrets.headerValue($0, path: site.webhookAuthorizationFile?.text ?? "")
            }
            return try WebhookSecrets(
                text, path: site.webhookSecretFile?.text ?? "", authorization: header)
        }
    }

    /// Nil without the option, and on a node that can't be a replica. Under systemd, a launched server has a state
    /// directory and its scaler's configuration. It loads libpq, which blocks.
    func storeURL() throws(Failure) -> PostgresURL? {
        guard let bytes = content(of: \.site.storeURLFile), role.hasDisk else { return nil }
        return try Self.database(site.storeURLFile?.text ?? "") { () throws(StoreFailure) in
            try PostgresURL(bytes)
        }
    }

    /// Names the file in an error about the database's URL.
    static func database<Value>(_ path: String, _ body: () throws(StoreFailure) -> Value)
        throws(Failure) -> Value
    {
        do { return try body() } catch {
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
