internal import Glibc
internal import Platform

/// A file of zeros that reserves disk space. The space is released when the file `promises` must grow on a full disk.
///
/// `AtomicFile.rewrite` needs no space while the promises fit the blocks that they have. One block holds the
/// promises for about 90 servers. They can't be padded, since their format allows no further bytes. Another writer
/// may take the released space first, so the reserve is released in steps.
struct SpaceReserve {
    /// Enough for the largest promises and their spare file.
    static let bytes = 160 * 1_024
    private static let stepBytes = 16 * 1_024

    let path: String

    /// Repeats `write` with more space while it fails for lack of space. Then refills the reserve
    /// as far as the disk allows.
    func cover(_ write: () throws(SystemError) -> Void) throws(SystemError) {
        defer { try? refill() }
        while true {
            do { return try write() } catch {
                guard [ENOSPC, EDQUOT].contains(error.number), (try? release()) == true else {
                    throw error
                }
            }
        }
    }

    /// Returns false if the reserve was empty.
    private func release() throws(SystemError) -> Bool {
        let file = try File(path, .writeOnly, .create)
        defer { file.close() }
        let size = try file.size()
        try file.resize(to: max(0, size - Self.stepBytes))
        // A journaling file system reuses the blocks only after a commit.
        try file.sync()
        return size > 0
    }

    private func refill() throws(SystemError) {
        let file = try File(path, .writeOnly, .create)
        defer { file.close() }
        let size = try file.size()
        guard size < Self.bytes else { return }
        try file.write([UInt8](repeating: 0, count: Self.bytes - size), at: size)
    }
}
