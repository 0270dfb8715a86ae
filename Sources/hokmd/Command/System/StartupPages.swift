import Glibc

/// The first segment of the program and of each library. It holds symbol tables, relocations and
/// constants, most of which only the start needs.
enum StartupPages {
    /// Removes these pages from the process's resident set. They stay in the page cache, where the
    /// kernel can reclaim them early, and are mapped again if they are read.
    static func release() {
        guard let maps = try? TextFile.read("/proc/self/maps") else { return }
        // Each line has addresses, permissions, offset, device and inode.
        let lines = String(decoding: maps, as: UTF8.self).split(separator: "\n")
            .map { $0.split(separator: " ") }.filter { $0.count >= 5 }
        for (line, next) in zip(lines, lines.dropFirst()) {
            // The read-only start of a file, followed by its code, was never written to.
            guard line[1] == "r--p", UInt(line[2], radix: 16) == 0, line[4] != "0",
                next[1] == "r-xp", next[4] == line[4]
            else { continue }
            let bounds = line[0].split(separator: "-").compactMap { Int($0, radix: 16) }
            guard bounds.count == 2 else { continue }
            madvise(
                UnsafeMutableRawPointer(bitPattern: bounds[0]), bounds[1] - bounds[0], MADV_DONTNEED
            )
        }
    }
}
