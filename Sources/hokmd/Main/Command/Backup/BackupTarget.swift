internal import Glibc
internal import Platform

/// Where a backup goes. A file is written as a draft beside it, and replaced only by a whole backup.
struct BackupTarget {
    /// What the operator has named. It is resolved before the command changes its folder.
    enum Place {
        /// Standard output, a pipe or a device.
        case stream(File)
        case file(String)
        case folder(String)

        init(_ name: String) throws(Failure) {
            var status = stat()
            let kind = stat(name, &status) == 0 ? status.st_mode & S_IFMT : nil
            let path = OwnedFile.absolute(name)
            if [BackupFile.standardStream, "/dev/stdout", "/dev/fd/1"].contains(name) {
                self = .stream(File(descriptor: STDOUT_FILENO))
            } else if kind == S_IFDIR {
                self = .folder(path)
            } else if kind == nil, name.hasSuffix("/") {
                throw Failure(.failed, "\(name): \(SystemError.last)")
            } else if kind == nil {
                let folder = OwnedFile.absolute(Folder.containing(name))
                self = .file("\(folder)/\(name.split(separator: "/").last ?? "")")
            } else if kind == S_IFIFO || kind == S_IFCHR {
                self = .stream(try failing(as: .failed, about: name) { try File(name, .writeOnly) })
            } else if kind == S_IFREG, status.st_size == 0 || BackupFile.isBackup(path) {
                self = .file(path)
            } else {
                throw Failure(.failed, "\(name) exists, and is no backup; name another file")
            }
            if case .stream(let file) = self, isatty(file.descriptor) == 1 {
                throw Failure(
                    .badUsage, "a backup has the keys, so it is not written to a terminal")
            }
        }
    }

    /// Nil for a stream.
    let path: String?
    private let draft: String?
    private let file: File
    private var byteCount = 0
    private var unsyncedBytes = 0

    private static let ending = ".backup"
    private static let draftMark = ".new."
    /// The node's commits wait while the disk writes what the kernel has gathered of this file.
    private static let unsyncedBytesMax = 256 << 10

    /// In a folder, the file is named after the node and the time, so that names sort by age.
    init(_ place: Place, for manifest: BackupFile.Manifest) throws(SystemError) {
        let path: String
        switch place {
        case .stream(let stream):
            // A reader that ends early must cause an error message.
            signal(SIGPIPE, SIG_IGN)
            file = stream
            self.path = nil
            draft = nil
            return
        case .file(let named):
            path = named
            Self.removeDrafts(in: Folder.containing(path)) { $0 == path }
        case .folder(let folder):
            let time = manifest.time.filter { $0 != ":" }
            path = "\(folder)/\(manifest.node)-\(time)\(Self.ending)"
            Self.removeDrafts(in: folder + "/") { $0.hasSuffix(Self.ending) }
        }
        let draft = "\(path)\(Self.draftMark)\(UInt64.random(in: 0 ... .max))"
        self.path = path
        self.draft = draft
        file = try File(draft, .writeOnly, [.create, .exclusiveCreate])
        flock(file.descriptor, LOCK_EX)
    }

    /// Deletes the drafts of runs that were interrupted. A running one holds a lock on its own.
    private static func removeDrafts(in folder: String, isTarget: (String) -> Bool) {
        for name in (try? Folder.names(in: folder)) ?? [] {
            let stem = String(name.reversed().drop(while: \.isNumber).reversed())
            guard stem != name, stem.hasSuffix(draftMark),
                isTarget(folder + stem.dropLast(draftMark.count)),
                let file = try? File(folder + name, .readOnly, [.noFollow, .nonBlocking])
            else { continue }
            if flock(file.descriptor, LOCK_EX | LOCK_NB) == 0 { unlink(folder + name) }
            file.close()
        }
    }

    mutating func write(_ bytes: [UInt8]) throws(SystemError) {
        try file.write(bytes)
        byteCount += bytes.count
        unsyncedBytes += bytes.count
        guard draft != nil, unsyncedBytes >= Self.unsyncedBytesMax else { return }
        try file.sync()
        unsyncedBytes = 0
    }

    /// - Returns: the size in bytes.
    func finish() throws(SystemError) -> Int {
        // A pipe can't be synced, but standard output may be a file.
        do { try file.sync() } catch { if draft != nil || error.number != EINVAL { throw error } }
        if let draft, let path { try AtomicFile.commit(draft, to: path) }
        return byteCount
    }

    func close() {
        if let draft { unlink(draft) }
        file.close()
    }
}
