import ClusterStore
import Gossip
import Import
import Logging
import Platform
import Postgres
import Store
import StoreFile

/// Finds out from the stored view which files of a state directory are in use. Every method blocks.
struct StoredState: Sendable {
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

    /// Ends a start that would lose the data of the files in use. It runs before gossip.
    func check(_ settings: Settings, keyring: Keyring, log: Logger) async throws(Failure)
        -> StoreStart
    {
        let view = view
        var start = StoreStart(viewNumber: view?.number)
        if view?.awaitsImport != false {
            start.formerRooms = try await FormerRoomsCheck(
                settings: settings, keyring: keyring, folder: folder
            )
            .run(log: log)
        }
        // Release 0.4.0 has left the store, and has ended before it put the file aside.
        if let view, view.store == nil, hasStoreFile {
            let file = settings.replicaFile(in: folder, keyring: keyring)
            let isFree = !isLocked(file)
            if isFree { _ = try? file.retire(unlessOf: view.lineage) }
            file.close()
            if isFree { putStoreAside(log: log) }
        }
        start.loss = try ReplicaCheck(settings: settings, keyring: keyring, folder: folder).run()
        return start
    }

    /// A process that has the file open has a newer view.
    private func isLocked(_ file: ReplicaFile) -> Bool {
        do throws(StoreProblem) { try file.open() } catch { return error == .locked }
        return false
    }

    func putStoreAside(log: Logger) {
        guard hasStoreFile, (try? DatabaseFiles(path: storePath).putAside()) != nil else { return }
        log.info("file put aside", metadata: ["file": "\(storePath)"])
    }
}

/// What a node has found in its state directory before gossip started.
struct StoreStart: Sendable {
    /// Nil if the node has not been a member of a cluster.
    var viewNumber: UInt64?
    /// What was lost, if the store's file had to be repaired.
    var loss: String?
    var formerRooms = FormerRoomsCheck.Found()
}
