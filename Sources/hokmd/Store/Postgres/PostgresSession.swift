package import StoreMessages

/// Runs statements on the schema `hokmd`. Every method blocks, and connects if necessary.
///
/// Any failure closes the connection, so that the URL's hosts are searched again. No statement is repeated.
package final class PostgresSession {
    private var url: PostgresURL
    private let timeLimit: Duration
    private var connection: PostgresConnection?
    /// Whether that connection has found the schema.
    private var hasSchema = false
    private var refusal: (failure: StoreFailure, until: ContinuousClock.Instant)?

    /// A node gives a server up after this time, and tries the URL's other hosts.
    package static let nodeTimeLimit = Duration.seconds(5)
    /// The jobs that have queued up behind a failed attempt to connect share its failure.
    private static let refusedFor = Duration.milliseconds(200)

    /// - Parameter timeLimit: for each statement.
    package init(_ url: PostgresURL, timeLimit: Duration = nodeTimeLimit) {
        self.url = url
        self.timeLimit = timeLimit
    }

    /// The host, the port and the database's name.
    package var address: String { connection?.address ?? url.description }
    package var isConnected: Bool { connection != nil }
    package var hasTLS: Bool { connection?.hasTLS ?? false }

    /// It rolls an open transaction back.
    package func close() { connection = nil }

    package func execute(_ script: String) throws(StoreFailure) {
        let open = try takeConnection()
        try open.execute(script)
        connection = open
    }

    @discardableResult
    func query(_ statement: String, _ values: [PostgresValue] = []) throws(StoreFailure)
        -> [PostgresRow]
    {
        let open = try takeConnection()
        let rows = try open.query(statement, values)
        connection = open
        return rows
    }

    /// Returns whether the database has the schema.
    func findSchema(mayCreate: Bool) throws(StoreFailure) -> Bool {
        let open = try takeConnection()
        if !hasSchema { try migrate(on: open, mayCreate: mayCreate) }
        connection = open
        return hasSchema
    }

    private func migrate(on open: PostgresConnection, mayCreate: Bool) throws(StoreFailure) {
        try open.execute(PostgresSchema.begin)
        hasSchema = try PostgresSchema.migrate(on: open, mayCreate: mayCreate)
        try open.execute("COMMIT")
    }

    private func takeConnection() throws(StoreFailure) -> PostgresConnection {
        if let open = connection.take() { return open }
        if let refusal, .now < refusal.until { throw refusal.failure }
        do {
            url = url.renewed
            let new = try HostSearch.connect(to: url, timeLimit: timeLimit)
            try migrate(on: new, mayCreate: false)
            return new
        } catch {
            refusal = (error, .now + Self.refusedFor)
            throw error
        }
    }
}
