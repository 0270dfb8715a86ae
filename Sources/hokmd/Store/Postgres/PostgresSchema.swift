internal import StoreMessages

/// Creates and migrates the schema `hokmd`, as a role without special rights.
enum PostgresSchema {
    /// Each script leads from the version of its index to the next one. Never change a script that has been released.
    private static let migrations = [PostgresSchema1.script]
    /// PostgreSQL syncs each new index by itself. On a slow disk, a script would never end within a commit's limit.
    private static let scriptTimeMax = Duration.seconds(120)
    /// The first with `plan_cache_mode`.
    private static let serverVersionMin = 12
    /// "hokmd" in ASCII.
    private static let advisoryLock: Int64 = 0x68_6F6B_6D64

    /// A node that freezes within this transaction must not keep its locks.
    static let begin = """
        BEGIN ISOLATION LEVEL READ COMMITTED; SET LOCAL lock_timeout = '3s';
        SET LOCAL idle_in_transaction_session_timeout = '10s'
        """

    /// Brings the schema to the present version, in the caller's transaction.
    ///
    /// - Parameter mayCreate: false leaves an empty database empty, because `pg_restore` may be about to fill it.
    /// - Returns: whether there is a schema.
    @discardableResult
    static func migrate(on connection: PostgresConnection, mayCreate: Bool = true)
        throws(StoreFailure) -> Bool
    {
        let found = try version(on: connection)
        guard found != migrations.count else { return true }
        guard connection.majorVersion >= serverVersionMin else {
            throw StoreFailure("hokmd needs PostgreSQL \(serverVersionMin) or later")
        }
        let encoding = try connection.query("SHOW server_encoding").first?.text(0) ?? ""
        guard encoding == "UTF8" else {
            throw StoreFailure("its encoding is \(encoding), but hokmd needs UTF8")
        }
        guard found > 0 || mayCreate else { return false }
        try connection.query("SELECT pg_advisory_xact_lock($1)", [.integer(advisoryLock)])
        // `IF NOT EXISTS` would need the right to create schemas, even if an administrator has made this one.
        if try connection.query("SELECT FROM pg_namespace WHERE nspname = 'hokmd'").isEmpty {
            try connection.execute("CREATE SCHEMA hokmd")
        }
        for script in migrations[try version(on: connection)...] {
            try connection.execute(script, within: scriptTimeMax)
        }
        try connection.query("UPDATE hokmd.store SET version = $1", [.integer(migrations.count)])
        return true
    }

    static func requireKnown(_ version: Int64) throws(StoreFailure) {
        guard (0...Int64(migrations.count)).contains(version) else {
            throw StoreFailure(
                "its schema has version \(version) of a newer release, and this one has \(migrations.count)"
            )
        }
    }

    private static func version(on connection: PostgresConnection) throws(StoreFailure) -> Int {
        let tables = try connection.query(
            "SELECT FROM pg_tables WHERE schemaname = 'hokmd' AND tablename = 'store'")
        guard !tables.isEmpty else { return 0 }
        let row = try connection.query("SELECT version FROM hokmd.store").first
        try requireKnown(row?.integer(0) ?? 0)
        // A restore adds a table's primary key only after all its rows.
        let keys = try connection.query(
            "SELECT FROM pg_constraint WHERE contype = 'p' AND connamespace = 'hokmd'::regnamespace"
        )
        guard keys.count >= PostgresSchema1.tableCount else {
            throw StoreFailure("a restore of it has not finished: a table lacks its primary key")
        }
        guard let row else { throw .damaged("store") }
        return Int(row.integer(0))
    }
}

extension StoreFailure {
    static func damaged(_ table: String, _ key: String? = nil) -> Self {
        Self("the row \(key.map { "\($0) " } ?? "")of hokmd.\(table) was edited or is damaged")
    }
}
