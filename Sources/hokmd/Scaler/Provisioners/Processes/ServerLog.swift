internal import Glibc
internal import Platform

/// The log files of the servers that run as local processes.
enum ServerLog {
    /// The most files to keep. The oldest are deleted first.
    static let filesMax = 100

    /// Opens the log file of a new server, and creates the folder if it does not exist.
    static func open(_ id: String, in folder: String) throws(SystemError) -> CInt {
        try Folder.make(folder)
        try requireOwn(folder)
        prune(folder)
        return try File("\(folder)/\(id).log", .writeOnly, [.create, .append, .noFollow]).descriptor
    }

    /// Checks that the folder belongs to this user: other users may be able to write to its parent
    /// folder.
    private static func requireOwn(_ path: String) throws(SystemError) {
        var status = stat()
        guard lstat(path, &status) == 0 else { throw .last }
        guard status.st_mode & S_IFMT == S_IFDIR, status.st_uid == geteuid() else {
            throw SystemError(number: EPERM)
        }
    }

    /// Deletes the oldest logs, so that there is room for one more.
    private static func prune(_ folder: String) {
        let logs = logs(in: folder)
        guard logs.count >= filesMax else { return }
        let dated = logs.map { name in
            var status = stat()
            stat("\(folder)/\(name)", &status)
            return (name, status.st_mtim.tv_sec)
        }
        for (name, _) in dated.sorted(by: { $0.1 < $1.1 }).prefix(logs.count - filesMax + 1) {
            unlink("\(folder)/\(name)")
        }
    }

    static func logs(in folder: String) -> [String] {
        ((try? Folder.names(in: folder)) ?? []).filter { $0.hasSuffix(".log") }
    }

    /// Deletes the folder and its logs.
    static func remove(_ folder: String) {
        for name in logs(in: folder) { unlink("\(folder)/\(name)") }
        rmdir(folder)
    }
}
