import CKernel
import Glibc

/// The memory that the start touches and a running node never needs again: megabytes of symbol tables,
/// constants and code of the program and its libraries, and the heap that the start has freed.
enum StartupPages {
    /// Keeps the start's large buffers out of the threads' heaps, whose ends `release` can't trim.
    static func prepare() { hokmd_set_heap_threshold(64 << 10) }

    /// Removes these pages from the process's resident set. Pages that are backed by files stay in the page cache,
    /// where the kernel can reclaim them early, and are mapped again if they are read.
    static func release() {
        hokmd_trim_heap()
        // A running node reuses its buffers.
        hokmd_set_heap_threshold(2 << 20)
        guard let maps = try? TextFile.read("/proc/self/maps") else { return }
        // Each line has addresses, permissions, offset, device and inode.
        let lines = String(decoding: maps, as: UTF8.self).split(separator: "\n")
            .map { $0.split(separator: " ") }.filter { $0.count >= 5 }
        for index in lines.indices where UInt(lines[index][2], radix: 16) == 0 {
            let file = Array(lines[index...].prefix { $0[4] == lines[index][4] && $0[4] != "0" })
            let permissions = file.map { $0[1] }
            // The read-only start of a file, followed by its code, was never written to.
            guard permissions.starts(with: ["r--p", "r-xp"]) else { continue }
            release(file[0][0])
            // Of two read-only parts after the code, the loader has written to the second only.
            if permissions.dropFirst(2).starts(with: ["r--p", "r--p", "rw-p"]) {
                release(file[2][0])
            }
            // This would also remove a debugger's breakpoints.
            #if !DEBUG
                release(file[1][0])
            #endif
        }
    }

    private static func release(_ addresses: Substring) {
        let bounds = addresses.split(separator: "-").compactMap { Int($0, radix: 16) }
        guard bounds.count == 2 else { return }
        madvise(
            UnsafeMutableRawPointer(bitPattern: bounds[0]), bounds[1] - bounds[0], MADV_DONTNEED)
    }
}
