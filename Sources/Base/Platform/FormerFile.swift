internal import Glibc

/// Keeps a file that is replaced, under a name that no other file has: `NAME.old`, `NAME.old.2`,
/// and so on. Only an operator or an erasure deletes such files.
package enum FormerFile {
    package static let label = "old"

    /// Renames a file. It must not be open in SQLite.
    ///
    /// - Parameter companions: the endings of the files that belong to it, such as `-wal`.
    /// - Returns: the new path; nil if none of the files exists.
    @discardableResult
    package static func putAside(
        _ path: String, as label: String = label, companions: [String] = []
    ) throws(SystemError) -> String? {
        let endings = [""] + companions
        func present(_ path: String) throws(SystemError) -> [String] {
            var found: [String] = []
            for ending in endings where try File.exists(path + ending) { found.append(ending) }
            return found
        }
        let moved = try present(path)
        guard !moved.isEmpty else { return nil }
        var target = "\(path).\(label)"
        var number = 1
        while try !present(target).isEmpty {
            number += 1
            target = "\(path).\(label).\(number)"
        }
        for ending in moved { try SystemError.check(rename(path + ending, target + ending)) }
        return target
    }
}
