import CKernel
import Glibc

/// The memory that the start touches and a running node never needs again: megabytes of symbol tables,
/// constants and code of the program and its libraries, and the heap that the start has freed.
enum StartupPages {
    /// Removes these pages from the process's resident set. Those of files stay in the page cache, where
    /// the kernel can reclaim them early, and are mapped again if they are read.
    static func release() {
        hokmd_trim_heap()
        guard let maps = try? TextFile.read("/proc/self/maps") else { return }
        // Each line has addresses, permissions, offset, device and inode.
        let lines = String(decoding: maps, as: UTF8.self).split(separator: "\n")
            .map { $0.split(separator: " ") }.filter { $0.count >= 5 }
        for (line, next) in zip(lines, lines.dropFirst()) {
            // The read-only start of a file, followed by its code, was never written to.
            guard line[1] == "r--p", UInt(line[2], radix: 16) == 0, line[4] != "0",
                next[1] == "r-xp", next[4] == line[4]
            else { continue }
            release(line[0])
            // This would also remove a debugger's breakpoints.
            #if !DEBUG
                release(next[0])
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
