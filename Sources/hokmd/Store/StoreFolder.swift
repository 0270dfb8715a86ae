internal import CKernel
internal import Glibc
internal import Platform
internal import SystemPackage

/// The store's files in a state directory.
///
/// It removes files through a descriptor of the directory, so it also finds them after the
/// directory was renamed.
final class StoreFolder {
    /// An empty file, `rooms.marker.NUMBER`. A copy of it has another identity.
    struct Marker: Equatable {
        var number: UInt64
        /// The file's time of birth or, if the file system has none, its inode.
        var identity: UInt64
    }

    /// Changes when another program deletes, replaces or overwrites the database. Between
    /// checkpoints, SQLite only writes to the log.
    struct Stamp: Equatable {
        fileprivate let inode, logInode: UInt
        fileprivate let bytes, seconds, nanoseconds: Int
    }

    private static let database = "rooms.db"
    private static let draft = "rooms.db.new"
    private static let old = "rooms.db.old"
    private static let moved = "rooms.moved"
    private static let markerPrefix = "rooms.marker."

    private let path: String
    private let folder: File
    let databasePath: String
    private let logPath: String

    init(path: String) throws(StoreProblem) {
        do { folder = try File(path, .readOnly, .directory) } catch { throw StoreProblem(error) }
        self.path = path
        databasePath = "\(path)/\(Self.database)"
        logPath = databasePath + "-wal"
    }

    deinit {
        // A child process shares the lock until it calls exec.
        flock(folder.descriptor, LOCK_UN)
        folder.close()
    }

    /// Returns false while another process has the store. The node's own lock does not ensure
    /// that, because two processes share it during a handover.
    func lock() -> Bool { flock(folder.descriptor, LOCK_EX | LOCK_NB) == 0 || errno != EWOULDBLOCK }

    /// Whether there is a database. Throws if something else has its name.
    func hasDatabase() throws(StoreProblem) -> Bool {
        var status = stat()
        guard lstat(databasePath, &status) == 0 else {
            guard errno == ENOENT else { throw StoreProblem(.last) }
            return false
        }
        guard status.st_mode & S_IFMT == S_IFREG else { throw .foreign }
        return true
    }

    /// The stamp of an open database, and its size with the log.
    func measure() throws(StoreProblem) -> (stamp: Stamp, bytes: Int) {
        var (file, log) = (stat(), stat())
        guard stat(databasePath, &file) == 0, stat(logPath, &log) == 0 else {
            throw StoreProblem(.last)
        }
        let stamp = Stamp(
            inode: file.st_ino, logInode: log.st_ino, bytes: file.st_size,
            seconds: file.st_mtim.tv_sec, nanoseconds: file.st_mtim.tv_nsec)
        return (stamp, file.st_size + log.st_size)
    }

    /// Replaces the database by a file that `fill` writes. A crash leaves no incomplete database.
    func createDatabase(_ fill: (String) throws(StoreProblem) -> Void) throws(StoreProblem) {
        remove(Self.database)
        remove(Self.draft)
        defer { remove(Self.draft) }
        let draft = "\(path)/\(Self.draft)"
        do { try PrivateFile.create(draft, []) } catch { throw StoreProblem(error) }
        try fill(draft)
        guard rename(draft, databasePath) == 0 else { throw StoreProblem(.last) }
        try sync()
    }

    /// Keeps the database for the operator, in place of the one that was kept before.
    func putAside() {
        remove(Self.old)
        for end in ["", "-wal"] { rename(databasePath + end, "\(path)/\(Self.old)\(end)") }
    }

    /// Ensures that the database is never loaded again. This also works on a full disk.
    func invalidate() {
        remove(Self.database)
        removeMarkers(except: nil)
    }

    // MARK: Markers

    /// Whether an operator has declared that this copy of the directory replaces the original.
    var isMoved: Bool { faccessat(folder.descriptor, Self.moved, F_OK, 0) == 0 }

    func removeMoved() { unlinkat(folder.descriptor, Self.moved, 0) }

    func has(_ marker: Marker) -> Bool { (try? self.marker(marker.number)) == marker }

    func createMarker() throws(StoreProblem) -> Marker {
        let number = UInt64.random(in: 0 ... .max)
        do { try PrivateFile.create("\(path)/\(Self.name(ofMarker: number))", []) } catch {
            throw StoreProblem(error)
        }
        try sync()
        return try marker(number)
    }

    func removeMarkers(except kept: Marker?) {
        let kept = kept.map { Self.name(ofMarker: $0.number) }
        let names = (try? Folder.names(in: path)) ?? []
        for name in names where name.hasPrefix(Self.markerPrefix) && name != kept {
            unlinkat(folder.descriptor, name, 0)
        }
        try? sync()
    }

    private func marker(_ number: UInt64) throws(StoreProblem) -> Marker {
        var identity: CUnsignedLongLong = 0
        guard hokmd_file_identity(folder.descriptor, Self.name(ofMarker: number), &identity) == 0
        else { throw StoreProblem(.last) }
        return Marker(number: number, identity: identity)
    }

    private static func name(ofMarker number: UInt64) -> String {
        markerPrefix + String(number, radix: 16)
    }

    /// The database goes first, because without its log it would be an older state.
    private func remove(_ database: String) {
        guard unlinkat(folder.descriptor, database, 0) == 0 || errno == ENOENT else { return }
        unlinkat(folder.descriptor, database + "-wal", 0)
    }

    private func sync() throws(StoreProblem) {
        do { try folder.sync() } catch { throw StoreProblem(error) }
    }
}
