internal import Glibc

/// The metadata of a file. If two stamps are equal, the file was neither replaced nor written, and
/// has the same permissions.
package struct FileStamp: Equatable, Sendable {
    private let device: UInt
    private let inode: UInt
    private let size: Int
    private let seconds: Int
    private let nanoseconds: Int
    private let changedAt: [Int]
    /// Whether it is neither a regular file nor a folder, so that it may be readable only once.
    package let isPipe: Bool

    package init?(_ path: String) {
        var status = stat()
        guard stat(path, &status) == 0 else { return nil }
        device = UInt(status.st_dev)
        inode = UInt(status.st_ino)
        size = Int(status.st_size)
        seconds = status.st_mtim.tv_sec
        nanoseconds = status.st_mtim.tv_nsec
        changedAt = [status.st_ctim.tv_sec, status.st_ctim.tv_nsec]
        isPipe = ![S_IFREG, S_IFDIR].contains(status.st_mode & S_IFMT)
    }
}
