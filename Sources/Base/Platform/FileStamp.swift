internal import Glibc

/// The metadata of a file. If two stamps are equal, the file was neither replaced nor written.
package struct FileStamp: Equatable, Sendable {
    private let device: UInt
    private let inode: UInt
    private let size: Int
    private let seconds: Int
    private let nanoseconds: Int

    /// The time of the last change, since 1970.
    package var milliseconds: Int64 {
        Int64(max(0, seconds)) &* 1_000 + Int64(nanoseconds / 1_000_000)
    }

    package init?(_ path: String) {
        var status = stat()
        guard stat(path, &status) == 0 else { return nil }
        device = UInt(status.st_dev)
        inode = UInt(status.st_ino)
        size = Int(status.st_size)
        seconds = status.st_mtim.tv_sec
        nanoseconds = status.st_mtim.tv_nsec
    }
}
