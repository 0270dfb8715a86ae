internal import Glibc
internal import Platform
internal import SystemPackage

/// The lock and the markers of the rooms' store in a state directory.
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

    private static let moved = "rooms.moved"
    private static let markerPrefix = "rooms.marker."

    private let path: String
    private let folder: File
    let database: DatabaseFiles
    private let logPath: String

    init(path: String) throws(StoreProblem) {
        do { folder = try File(path, .readOnly, .directory) } catch { throw StoreProblem(error) }
        self.path = path
        database = DatabaseFiles(path: path + "/rooms.db")
        logPath = database.path + "-wal"
    }

    deinit {
        // A child process shares the lock until it calls exec.
        flock(folder.descriptor, LOCK_UN)
        folder.close()
    }

    /// Returns false while another process has the store. The node's own lock does not ensure
    /// that, because two processes share it during a handover.
    func lock() -> Bool { flock(folder.descriptor, LOCK_EX | LOCK_NB) == 0 || errno != EWOULDBLOCK }

    func waitForLock() { flock(folder.descriptor, LOCK_EX) }

    /// The stamp of an open database, and its size with the log.
    func measure() throws(StoreProblem) -> (stamp: Stamp, bytes: Int) {
        var (file, log) = (stat(), stat())
        guard stat(database.path, &file) == 0, stat(logPath, &log) == 0 else {
            throw StoreProblem(.last)
        }
        let stamp = Stamp(
            inode: file.st_ino, logInode: log.st_ino, bytes: file.st_size,
            seconds: file.st_mtim.tv_sec, nanoseconds: file.st_mtim.tv_nsec)
        return (stamp, file.st_size + log.st_size)
    }

    // MARK: Markers

    /// Whether an operator has declared that this copy of the directory replaces the original.
    var isMoved: Bool { faccessat(folder.descriptor, Self.moved, F_OK, 0) == 0 }

    func has(_ marker: Marker) throws(StoreProblem) -> Bool {
        try self.marker(marker.number) == marker
    }

    func createMarker() throws(StoreProblem) -> Marker {
        let number = UInt64.random(in: 0 ... .max)
        do { try PrivateFile.create("\(path)/\(Self.name(ofMarker: number))", []) } catch {
            throw StoreProblem(error)
        }
        try sync()
        guard let marker = try marker(number) else { throw .removed }
        return marker
    }

    func remove(_ marker: Marker) {
        unlinkat(folder.descriptor, Self.name(ofMarker: marker.number), 0)
    }

    /// Call this when the database names a new marker. That also completes a move.
    func removeMarkers(except kept: Marker?) {
        unlinkat(folder.descriptor, Self.moved, 0)
        let kept = kept.map { Self.name(ofMarker: $0.number) }
        let names = (try? Folder.names(in: path)) ?? []
        for name in names where name.hasPrefix(Self.markerPrefix) && name != kept {
            unlinkat(folder.descriptor, name, 0)
        }
        try? sync()
    }

    private func marker(_ number: UInt64) throws(StoreProblem) -> Marker? {
        do {
            return try File.identity("\(path)/\(Self.name(ofMarker: number))").map {
                Marker(number: number, identity: $0)
            }
        } catch { throw StoreProblem(error) }
    }

    private static func name(ofMarker number: UInt64) -> String {
        markerPrefix + String(number, radix: 16)
    }

    private func sync() throws(StoreProblem) {
        do { try folder.sync() } catch { throw StoreProblem(error) }
    }
}
