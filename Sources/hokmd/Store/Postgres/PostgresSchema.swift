internal import StoreMessages

/// Creates and migrates the schema `hokmd`, as a role without special rights.
enum PostgresSchema {
    /// Each script leads from the version of its index to the next one. Never change that of a release.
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
    static func migrate(on connection: PostgresConnection) throws(StoreFailure) {
        guard try version(on: connection) != migrations.count else { return }
        guard connection.majorVersion >= serverVersionMin else {
            throw StoreFailure("hokmd needs PostgreSQL \(serverVersionMin) or later")
        }
        let encoding = try connection.query("SHOW server_encoding").first?.text(0) ?? ""
        guard encoding == "UTF8" else {
            throw StoreFailure("its encoding is \(encoding), but hokmd needs UTF8")
        }
        try connection.query("SELECT pg_advisory_xact_lock($1)", [.integer(advisoryLock)])
        // `IF NOT EXISTS` would need the right to create schemas, even if an administrator has made this one.
        if try connection.query("SELECT FROM pg_namespace WHERE nspname = 'hokmd'").isEmpty {
            try connection.execute("CREATE SCHEMA hokmd")
        }
        for script in migrations[try version(on: connection)...] {
            try connection.execute(script, within: scriptTimeMax)
        }
        try connection.query("UPDATE hokmd.store SET version = $1", [.integer(migrations.count)])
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
        guard let row = try connection.query("SELECT version FROM hokmd.store").first else {
            throw .damaged("store")
        }
        try requireKnown(row.integer(0))
        return Int(row.integer(0))
    }
}

extension StoreFailure {
    static func damaged(_ table: String, _ key: String? = nil) -> Self {
        Self("the row \(key.map { "\($0) " } ?? "")of hokmd.\(table) was edited or is damaged")
    }
}
