internal import Core
internal import Glibc
internal import Gossip
internal import Keys
internal import Platform
internal import StoreMessages
internal import StorePostgres
internal import StoreRuntime
internal import StoreSQLite

/// Copies the store of a stopped replica to PostgreSQL, or back. Every method blocks.
///
/// The copy has the position of its source, so the cluster can start on either. Its first commit there outdates
/// the other one, which no node accepts from then on.
struct StoreMove {
    private let settings: Settings
    private let keyring: Keyring
    private let stored: StoredState
    private let view: View
    private let url: PostgresURL
    private let database: PostgresStore

    /// The last statement analyses and commits all rows.
    private static let timeLimit = Duration.seconds(300)
    private static let lastNode = "stop all nodes, and run this for the one that stops last"

    /// It locks the state directory until the process ends.
    init(_ settings: Settings) throws(Failure) {
        guard let folder = settings.stateDirectory?.text, let url = try settings.storeURL() else {
            throw Failure(.badUsage, "this needs the node's state-dir, and store-url-file")
        }
        let lock = try failing(as: .failed, about: "no node has run in \(folder)") {
            try File(StateFile.lock.path(in: folder))
        }
        guard flock(lock.descriptor, LOCK_EX | LOCK_NB) == 0 else {
            throw Failure(.failed, "a node runs in \(folder); \(Self.lastNode)")
        }
        var status = stat()
        guard fstat(lock.descriptor, &status) == 0, status.st_uid == geteuid() else {
            throw Failure(
                .failed, "run this as the user who owns \(StateFile.lock.path(in: folder))")
        }
        self.settings = settings
        self.url = url
        stored = StoredState(folder: folder)
        keyring = try KeyFile.keyring(of: settings)
        guard let view = stored.view else {
            throw Failure(.failed, "the node of \(folder) is in no cluster")
        }
        guard !view.awaitsImport else {
            throw Failure(.failed, "\(folder): \(DatabaseStart.notUpgraded)")
        }
        guard view.store?.replicas.map(\.node).contains(NodeID(name: settings.nodeName)) == true
        else {
            throw Failure(
                .failed, "\(settings.nodeName) is no replica of the store; \(Self.lastNode)")
        }
        self.view = view
        database = settings.postgresStore(at: url, keyring: keyring, timeLimit: Self.timeLimit)
    }

    private var expectation: DatabaseExpectation {
        DatabaseExpectation(in: view, watermark: stored.watermark)
    }

    /// - Returns: the report for the operator.
    func toDatabase() throws(Failure) -> String {
        guard stored.hasStoreFile else {
            throw Failure(.failed, "\(stored.folder) has no store.db")
        }
        _ = try ReplicaCheck(settings: settings, keyring: keyring, folder: stored.folder).run()
        let file = settings.replicaFile(in: stored.folder, keyring: keyring)
        defer { file.close() }
        let compared = try reporting("to") {
            let state = try file.state()
            guard let position = state.position, !state.isDamaged,
                expectation.objection(to: .init(owner: .init(), position: position)) == nil
            else {
                throw StoreFailure(
                    "store.db is damaged or lacks commits; start the cluster without store-url-file first"
                )
            }
            try acquire { try requireReplaceable($0.position, by: position) }
            let copy = try StoreCopy(of: file)
            try database.replaceAll {
                try copy.write { try database.write($0, at: position, isCopy: true) }
                try copy.compare(with: PostgresReader(database))
            }
            return copy.summary
        }
        return "copied \(compared) to PostgreSQL at \(url); both sides are equal\n"
            + "now start all nodes with store-url-file"
    }

    func toFile() throws(Failure) -> String {
        let file = settings.replicaFile(in: stored.folder, keyring: keyring)
        let compared = try reporting("from") {
            defer { file.close() }
            try acquire { state in
                guard let objection = expectation.objection(to: state) else { return }
                throw StoreFailure(
                    objection.rawValue + (objection == .superseded ? "; \(Self.lastNode)" : ""))
            }
            guard let position = database.owned?.position else {
                throw StoreFailure("it is empty")
            }
            if stored.hasStoreFile, try file.state().position?.isNewer(than: position) == true {
                throw StoreFailure("store.db is newer")
            }
            return try replace(file, at: position)
        }
        return "copied \(compared) to \(stored.folder)/store.db; both sides are equal\n"
            + "now start all nodes without store-url-file"
    }

    /// After a failure there is no `store.db`, so that no node starts on a wrong one.
    private func replace(_ file: ReplicaFile, at position: StorePosition) throws -> String {
        func putAside() throws {
            file.close()
            try DatabaseFiles(path: "\(stored.folder)/\(ReplicaFile.name)").putAside()
        }
        try putAside()
        do {
            let copy = try StoreCopy(of: PostgresReader(database))
            try file.writeDraft([], begins: true)
            try copy.write { try file.writeDraft($0, begins: false) }
            try database.confirm()
            try file.installDraft(at: position)
            try copy.compare(with: file)
            try database.write([], at: position, isCopy: true)
            return copy.summary
        } catch {
            let failure = error
            do { try putAside() } catch {
                throw StoreFailure(
                    "\(failure); remove \(stored.folder)/store.db before a node starts: \(error)")
            }
            throw failure
        }
    }

    /// Runs the check before it acquires the database, so that a refusal disturbs no node, and again afterwards.
    private func acquire(if check: (DatabaseState) throws -> Void) throws {
        let state = try database.inspect()
        try check(state)
        try check(database.acquire(for: expectation.owner, from: state.owner))
    }

    private func requireReplaceable(_ present: StorePosition?, by position: StorePosition) throws {
        guard let present else { return }
        guard present.isRelated(to: view.lineage) else {
            throw DatabaseObjection.otherCluster.failure
        }
        guard database.isCopy, !present.isNewer(than: position) else {
            throw StoreFailure(
                "it has commits that store.db may lack; start the nodes with it, or name an empty database"
            )
        }
    }

    private func reporting(_ direction: String, _ body: () throws -> String) throws(Failure)
        -> String
    {
        do { return try body() } catch {
            let reason = (error as? StoreFailure)?.reason ?? "\(error)"
            throw Failure(.failed, "cannot copy \(direction) PostgreSQL at \(url): \(reason)")
        }
    }
}
