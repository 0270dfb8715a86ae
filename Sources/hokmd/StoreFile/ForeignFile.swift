package import ClusterStore
internal import Delivery
internal import Platform
package import Store

/// The `store.db` of a cluster that the node has left, or one with commits that its cluster has lost. It is
/// named `store.db.foreign` until the present store has its entries. Every call blocks.
package enum ForeignFile {
    static let label = "foreign"

    /// With the largest entry, a page still fits into a query.
    private static let pageBytesMax = 96 << 10

    /// Renames the `store.db` of a stopped node that leaves its cluster.
    package static func create(in folder: String) throws(StoreProblem) {
        do {
            try FormerFile.putAside(
                "\(folder)/\(ReplicaFile.name)", as: label, companions: ReplicaFolder.companions)
        } catch { throw StoreProblem(error) }
    }

    /// The paths of all such files. No refill may run meanwhile, since it renames a file before its log.
    package static func paths(in folder: String) throws(StoreProblem) -> [String] {
        let names: [String]
        let prefix = "\(ReplicaFile.name).\(label)"
        do { names = try Folder.names(in: folder) } catch { throw StoreProblem(error) }
        return names.sorted().filter { name in
            name.hasPrefix(prefix)
                && name.dropFirst(prefix.count).allSatisfy { $0 == "." || $0.isNumber }
        }.map { "\(folder)/\($0)" }
    }

    /// Passes the intact entries and revocations of these files to `store`, and keeps the files as `*.old`.
    ///
    /// - Parameter store: returns when the rows are committed.
    package static func exportAll(_ paths: [String], to store: ([StoreRow]) -> Void)
        throws(StoreProblem)
    {
        for path in paths {
            do { try export(path, to: store) } catch {
                guard error.isPermanent else { throw error }
            }
            try DatabaseFiles(path: path).putAside()
        }
    }

    private static func export(_ path: String, to store: ([StoreRow]) -> Void)
        throws(StoreProblem)
    {
        var (page, bytes) = ([StoreRow](), 0)
        func add(_ row: StoreRow) {
            page.append(row)
            bytes += row.byteCount
            guard bytes >= pageBytesMax else { return }
            store(page)
            (page, bytes) = ([], 0)
        }
        let database = try Database(path: path)
        try Salvage.read("revocations", of: database) { row in
            if let revocation = try? Revocation(checked: row.bytes(2)) {
                add(.revocation(revocation))
            }
        }
        try Salvage.read("entries", of: database) { row in
            guard let stored = try? StoredEntry(checked: row.bytes(8)) else { return }
            add(.entry(stored.entry.key, stored))
        }
        if !page.isEmpty { store(page) }
    }
}
