internal import Glibc
internal import Platform
package import StoreMessages

/// An SQLite file with its logs, as names in a folder. Every call blocks.
///
/// No other code creates, replaces or renames a database, and this code deletes only its own
/// drafts. A new database is written as `NAME.new`. When it is complete it becomes `NAME.ready`,
/// the former files are put aside, and it takes their place. After a crash, `exists` finishes that.
package struct DatabaseFiles {
    package let path: String

    private static let logs = ["-wal", "-journal"]

    package init(path: String) { self.path = path }

    /// The size of the file with its write-ahead log.
    package var bytes: Int { statuses.reduce(0) { $0 + $1.st_size } }
    /// The size of the draft, and of the file that the previous resync has replaced.
    package var disposableBytes: Int {
        [StoreDraft.ending, ".\(ReplicaFolder.replacedLabel)"].compactMap { try? status($0) }
            .reduce(0) { $0 + $1.st_size }
    }
    private var statuses: [stat] { ["", "-wal"].compactMap { try? status($0) } }

    /// Whether there is a database to open. Call it before each opening.
    package func exists() throws(StoreProblem) -> Bool {
        if try status(".ready") != nil { try install() }
        let file = try status("")
        if let file, file.st_mode & S_IFMT != S_IFREG { throw .foreign }
        // SQLite would delete the log of an empty file.
        if (file?.st_size ?? 0) == 0, try (status("-wal")?.st_size ?? 0) > 0 { throw .damaged }
        return file != nil
    }

    /// Replaces the database by the prepared one. No connection to it may be open.
    package func install() throws(StoreProblem) {
        try putAside()
        do throws(SystemError) {
            try SystemError.check(rename(path + ".ready", path))
            try Folder.sync(Folder.containing(path))
        } catch { throw StoreProblem(error) }
    }

    /// Keeps the database for the operator. No connection to it may be open.
    package func putAside() throws(StoreProblem) {
        do throws(SystemError) {
            let companions = Self.logs + [CommitCounter.ending]
            guard try FormerFile.putAside(path, companions: companions) != nil else { return }
            // A former log must never meet the next database.
            try Folder.sync(Folder.containing(path))
        } catch { throw StoreProblem(error) }
    }

    private func status(_ ending: String) throws(StoreProblem) -> stat? {
        var status = stat()
        guard stat(path + ending, &status) != 0 else { return status }
        guard errno == ENOENT else { throw StoreProblem(.last) }
        return nil
    }
}
