internal import CKernel
internal import Glibc

/// What differs between a file and a copy of it, and outlasts a `chown` and a remount.
package struct FileIdentity {
    /// The time of birth in nanoseconds, or 0. A new kernel may begin or cease to report it.
    package private(set) var birth: CUnsignedLongLong = 0
    private var inode: CUnsignedLongLong = 0

    package static let textBytesMax = 64

    /// Nil if there is no such file.
    package init?(of path: String) throws(SystemError) {
        guard hokmd_file_identity(AT_FDCWD, path, &birth, &inode) != 0 else { return }
        guard errno == ENOENT else { throw .last }
        return nil
    }

    /// Releases up to 0.5.0 have stored only one of these: the first that the kernel reported.
    package var numbers: [UInt64] { (birth == 0 ? [inode] : [birth, inode]).map { UInt64($0) } }

    /// The form to store, which always has the same length. Its first number is the one that release 0.5.0 stored.
    package var text: String {
        [numbers[0], UInt64(birth), UInt64(inode)]
            .map { String(repeating: "0", count: 20 - "\($0)".count) + "\($0)" }
            .joined(separator: " ")
    }

    /// Whether a `text` or a single number identifies this file. Nil if the argument has neither form.
    ///
    /// The time of birth decides if both sides have it, because some file systems number their inodes anew.
    package func matches(_ text: String) -> Bool? {
        let stored = text.split(separator: " ").compactMap { UInt64($0) }
        guard stored.count == 3 else { return stored.first.map(numbers.contains) }
        return birth != 0 && stored[1] != 0 ? birth == stored[1] : inode == stored[2]
    }
}
