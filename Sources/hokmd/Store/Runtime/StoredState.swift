package import Gossip
package import Logging
internal import Platform
package import StoreMessages
internal import StorePostgres
internal import StoreSQLite

/// Finds out from the stored view which files of a state directory are in use. Every method blocks.
package struct StoredState: Sendable {
    package let folder: String

    package init(folder: String) { self.folder = folder }

    /// More than any file of promises.
    private static let bytesMax = 1 << 20

    private var storePath: String { "\(folder)/\(ReplicaFile.name)" }
    package var hasStoreFile: Bool { (try? File.exists(storePath)) == true }

    /// The free space, plus the size of the files that a resync deletes first. Nil if it is unknown.
    var spareBytes: Int? {
        Folder.freeBytes(at: folder).map { $0 + DatabaseFiles(path: storePath).disposableBytes }
    }

    /// The file in which `hokmd backup` records the time of its latest success, in seconds since 1970.
    package var backupPath: String { "\(folder)/backed-up" }
    var backupAgeSeconds: Int? {
        UInt32(File.content(backupPath, bytesMax: 20)).map {
            max(0, Int(SystemClock.seconds) - Int($0))
        }
    }

    /// Gossip handles unreadable files.
    private var promises: Promises? {
        try? Promises(
            decoding: File.read(StateFile.promises.path(in: folder), bytesMax: Self.bytesMax))
    }

    package var view: View? { promises?.view }

    /// Nil unless the node has last used PostgreSQL in its present cluster.
    package var watermark: StorePosition? {
        guard let watermark = WatermarkFile(in: folder).stored, let view else { return nil }
        return watermark.isRelated(to: view.lineage) ? watermark : nil
    }

    package func putStoreAside(log: Logger) {
        guard hasStoreFile else { return }
        do {
            try DatabaseFiles(path: storePath).putAside()
            log.info("file put aside", metadata: ["file": "\(storePath)"])
        } catch {
            log.warning(
                "file not put aside", metadata: ["file": "\(storePath)", "reason": "\(error)"])
        }
    }
}
