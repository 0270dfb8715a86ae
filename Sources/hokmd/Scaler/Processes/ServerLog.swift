internal import Glibc

/// The log files of the servers that run as local processes.
enum ServerLog {
    /// The most files to keep. The oldest are deleted first.
    static let filesMax = 100

    /// Opens the log file of a new server, and creates the folder if it does not exist.
    static func open(_ id: String, in folder: String) throws(SystemFailure) -> CInt {
        try makeFolder(folder)
        try requireOwn(folder)
        prune(folder)
        let path = "\(folder)/\(id).log"
        let flags = O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC | O_NOFOLLOW
        let descriptor = Glibc.open(path, flags, 0o600)
        guard descriptor >= 0 else { throw .last }
        return descriptor
    }

    /// Creates a folder and its parent folders.
    static func makeFolder(_ path: String) throws(SystemFailure) {
        let slashes = path.indices.dropFirst().filter { path[$0] == "/" }
        for end in slashes + [path.endIndex] {
            guard mkdir(String(path[..<end]), 0o700) == 0 || errno == EEXIST else { throw .last }
        }
    }

    /// Checks that the folder belongs to this user: other users may be able to write to its parent
    /// folder.
    private static func requireOwn(_ path: String) throws(SystemFailure) {
        var status = stat()
        guard lstat(path, &status) == 0 else { throw .last }
        guard status.st_mode & S_IFMT == S_IFDIR, status.st_uid == geteuid() else {
            throw SystemFailure(EPERM)
        }
    }

    /// Deletes the oldest logs, so that there is room for one more.
    private static func prune(_ folder: String) {
        let logs = names(in: folder).filter { $0.hasSuffix(".log") }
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

    private static func names(in folder: String) -> [String] {
        guard let stream = opendir(folder) else { return [] }
        defer { closedir(stream) }
        var names: [String] = []
        while let entry = readdir(stream) {
            names.append(
                withUnsafeBytes(of: entry.pointee.d_name) { name in
                    String(decoding: name.prefix { $0 != 0 }, as: UTF8.self)
                })
        }
        return names
    }

    /// Deletes the folder and its logs.
    static func remove(_ folder: String) {
        for name in names(in: folder) where name.hasSuffix(".log") { unlink("\(folder)/\(name)") }
        rmdir(folder)
    }
}
