internal import Glibc
package import Platform
package import StoreMessages

/// The databases that a node or a restore has put aside in a state directory. No node reads them again. They may be
/// damaged, and their rooms are encrypted, so an erasure can't edit them. It deletes them instead. Every call
/// blocks.
package struct FormerCopies: Sendable {
    private let folder: String
    /// The files that are known to have no data from before this erasure.
    private var clean: (erasure: Revocation?, paths: Set<String>) = (nil, [])

    /// The start of the name of a folder with the files that `hokmd restore` has replaced.
    package static let restorePrefix = "before-restore"
    private static let names = [ReplicaFile.name, FormerFiles.roomsName, FormerFiles.resultsName]

    package init(in folder: String) { self.folder = folder }

    /// - Parameter erasure: the record of the store's latest erasure, or nil during an erasure. A file that has
    ///   this record is kept.
    package mutating func discard(before erasure: Revocation?) throws(SystemError) {
        if clean.erasure != erasure { clean = (erasure, []) }
        let paths = try Self.files(in: folder, takesAll: false)
        for path in paths where !clean.paths.contains(path) {
            // A database's logs have its name, a dash and an ending.
            let database = paths.first { path.hasPrefix($0 + "-") } ?? path
            if let erasure, clean.paths.contains(database) || Self.has(erasure, database) {
                clean.paths.insert(path)
            } else if unlink(path) != 0, errno != ENOENT {
                throw .last
            }
        }
    }

    private static func files(in folder: String, takesAll: Bool) throws(SystemError) -> [String] {
        var found: [String] = []
        for name in try Folder.names(in: folder).sorted() {
            let path = "\(folder)/\(name)"
            var status = stat()
            guard lstat(path, &status) == 0 else { continue }
            if status.st_mode & S_IFMT != S_IFDIR {
                let isFormer = takesAll || name.contains(".\(FormerFile.label)")
                if isFormer, names.contains(where: name.hasPrefix) { found.append(path) }
            } else if takesAll || name.hasPrefix(restorePrefix) {
                found += try files(in: path, takesAll: true)
            }
        }
        return found
    }

    private static func has(_ erasure: Revocation, _ path: String) -> Bool {
        var isFound = false
        try? Salvage.read("revocations", of: Database(path: path)) { row in
            isFound = isFound || (try? Revocation(checked: row.bytes(2))) == erasure
        }
        return isFound
    }
}
