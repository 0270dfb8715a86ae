internal import Core
internal import Gossip
internal import Keys
internal import Logging
internal import StoreMessages
internal import StorePostgres
internal import StoreRuntime
internal import StoreSQLite

/// Ends a start for which `store-url-file` was set or removed, but the data was not moved. Every method blocks.
///
/// | with the option, `store.db` | the database | the start |
/// |---|---|---|
/// | is missing or empty | is not asked | goes on |
/// | has this cluster's store | has all its batches | keeps the file as `store.db.old` |
/// | has that of another cluster, or of a backup | has any store | offers its results as a `ForeignFile` |
/// | has any store | in any other case | is refused |
struct DatabaseStart {
    let settings: Settings
    let keyring: Keyring
    let folder: String

    static let notMoved =
        "stop all nodes, and run hokmd store import on the one that stops last"
    static let notUpgraded =
        "it has the files of release 0.3.0; start all nodes once without store-url-file, so that they import these"

    func run(with url: PostgresURL?, log: Logger) throws(Failure) {
        let stored = StoredState(folder: folder)
        let view = stored.view
        guard let url else { return try requireExport(stored, in: view) }
        guard view?.awaitsImport != true else { throw refusal(Self.notUpgraded) }
        guard stored.hasStoreFile else { return }
        guard let position = try filePosition() else { return stored.putStoreAside(log: log) }
        let moved: StorePosition?
        do {
            moved = try settings.postgresStore(at: url, keyring: keyring).inspect().position
        } catch {
            throw Failure(
                .unavailable,
                "store.db can't be compared with PostgreSQL at \(url): \(error.reason)")
        }
        guard let view, position.isRelated(to: view.lineage) else {
            guard moved != nil else {
                throw refusal(
                    "store.db has data, and PostgreSQL at \(url) is empty; start once without "
                        + "store-url-file, then \(Self.notMoved)")
            }
            return try failing(as: .unavailable, about: folder) {
                try ForeignFile.create(in: folder)
            }
        }
        guard moved?.isRelated(to: view.lineage) == true, !position.isNewer(than: moved) else {
            throw refusal("store.db has data that PostgreSQL at \(url) lacks; \(Self.notMoved)")
        }
        let watermark = WatermarkFile(in: folder)
        if position.isNewer(than: watermark.stored) { watermark.record(position) }
        watermark.sync()
        stored.putStoreAside(log: log)
    }

    private func filePosition() throws(Failure) -> StorePosition? {
        let file = settings.replicaFile(in: folder, keyring: keyring)
        defer { file.close() }
        do { return try file.state().position } catch {
            throw refusal("store-url-file is set, but \(error.reason)")
        }
    }

    /// With further replicas, another one may have the exported file. If none has, the store waits.
    private func requireExport(_ stored: StoredState, in view: View?) throws(Failure) {
        guard stored.watermark != nil, !stored.hasStoreFile,
            view?.store?.replicas.map(\.node) == [NodeID(name: settings.nodeName)]
        else { return }
        throw refusal(
            "its data is in PostgreSQL; set store-url-file again, and run hokmd store export before "
                + "you remove it")
    }

    private func refusal(_ reason: String) -> Failure {
        Failure(.badConfiguration, "state directory \(folder): \(reason)")
    }
}
