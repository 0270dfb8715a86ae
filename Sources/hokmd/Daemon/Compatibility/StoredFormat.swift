import ClusterStore
import Gossip
import Logging
import Platform
import Postgres
import Store
import StoreFile

/// Finds out from the stored view which files of a state directory are in use. Every method blocks.
struct StoredFormat: Sendable {
    let folder: String

    /// More than any file of promises.
    private static let bytesMax = 1 << 20

    private var storePath: String { "\(folder)/\(ReplicaFile.name)" }
    var hasStoreFile: Bool { (try? File.exists(storePath)) == true }

    /// Gossip handles unreadable files.
    private var promises: Promises? {
        try? Promises(decoding: File.read("\(folder)/promises", bytesMax: Self.bytesMax))
    }

    var view: View? { promises?.view }

    /// Nil unless the node has last used PostgreSQL in its present cluster.
    var databaseMark: StorePosition? {
        guard let mark = MarkFile(in: folder).stored, let view else { return nil }
        return mark.isRelated(to: view.lineage) ? mark : nil
    }

    /// Release 0.3.0 refuses a view with a store, also one that is only accepted.
    var isReadByRelease03: Bool {
        promises.map { $0.view?.store == nil && $0.voter.accepted?.view.store == nil } ?? true
    }

    /// Ends a start that would lose the data of the files in use. It runs before gossip.
    ///
    /// - Returns: what was lost, if the store's file had to be repaired.
    func check(_ settings: Settings, keyring: Keyring, log: Logger) async throws(Failure) -> String?
    {
        let view = view
        if view?.usesStore != true {
            try await StoredRoomsCheck(settings: settings, keyring: keyring, folder: folder)
                .run(log: log)
        }
        if let view, view.store == nil, hasStoreFile {
            let file = settings.replicaFile(in: folder, keyring: keyring)
            let isFree = !isLocked(file)
            if isFree { _ = try? file.retire(unlessOf: view.lineage) }
            file.close()
            if isFree { putStoreAside(log: log) }
        }
        return try ReplicaCheck(settings: settings, keyring: keyring, folder: folder).run()
    }

    /// A process that has the file open has a newer view.
    private func isLocked(_ file: ReplicaFile) -> Bool {
        do throws(StoreProblem) { try file.open() } catch { return error == .locked }
        return false
    }

    /// A closed file misses changes of the key, and would then block the next migration.
    func putStoreAside(log: Logger) {
        guard hasStoreFile, (try? DatabaseFiles(path: storePath).putAside()) != nil else { return }
        log.info("file put aside", metadata: ["file": "\(storePath)"])
    }
}
