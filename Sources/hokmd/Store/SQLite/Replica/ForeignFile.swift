internal import Platform
package import StoreMessages

/// The `store.db` of a cluster that the node has left, or one with commits that its cluster has lost. It is named
/// `store.db.foreign` until its entries have been imported into the present store. Every call blocks.
package enum ForeignFile {
    static let label = "foreign"

    /// Renames the `store.db` of a stopped node that leaves its cluster.
    package static func create(in folder: String) throws(StoreProblem) {
        do {
            try FormerFile.putAside(
                "\(folder)/\(ReplicaFile.name)", as: label, companions: ReplicaFolder.companions)
        } catch { throw StoreProblem(error) }
    }

    /// The paths of all such files. No resync may run meanwhile, since it renames a file before its log.
    package static func paths(in folder: String) throws(StoreProblem) -> [String] {
        let names: [String]
        let prefix = "\(ReplicaFile.name).\(label)"
        do { names = try Folder.names(in: folder) } catch { throw StoreProblem(error) }
        return names.sorted().filter { name in
            name.hasPrefix(prefix)
                && name.dropFirst(prefix.count).allSatisfy { $0 == "." || $0.isNumber }
        }.map { "\(folder)/\($0)" }
    }

    /// Passes the intact revocations and entries of such a file to `add`. It throws only for faults that can pass.
    package static func read(_ path: String, to add: (StoreRow) -> Void) throws(StoreProblem) {
        do throws(StoreProblem) {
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
        } catch { guard error.isPermanent else { throw error } }
    }
}
