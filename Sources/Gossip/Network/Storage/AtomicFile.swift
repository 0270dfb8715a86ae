internal import Glibc

/// Writes files so that after a power failure each file is either complete or absent.
enum AtomicFile {
    /// Writes a new file, syncs it, renames it and syncs the folder. Pillai et al. explain why each
    /// step is needed ("All File Systems Are Not Created Equal", OSDI 2014, section 4).
    static func write(_ bytes: [UInt8], to path: String, mode: mode_t) throws(FileFailure) {
        // The name is random because several nodes may share a key file, and in containers they
        // have the same process id.
        let temporary = "\(path).new.\(UInt64.random(in: 0...(.max)))"
        defer { unlink(temporary) }
        try put(bytes, in: temporary, mode: mode)
        try check(rename(temporary, path))
        try syncFolder(of: path)
    }

    /// The same for a file that a single process writes repeatedly. It reuses the disk blocks of
    /// the version before the last one, so that it also succeeds on a full disk.
    static func rewrite(_ bytes: [UInt8], to path: String, mode: mode_t) throws(FileFailure) {
        let (spare, former) = ("\(path).spare", "\(path).former")
        // After a crash, this name may still exist as a second link to the current file.
        unlink(former)
        try put(bytes, in: spare, mode: mode)
        let isKept = link(path, former) == 0
        let isFirst = !isKept && errno == ENOENT
        try check(rename(spare, path))
        try syncFolder(of: path)
        // This must not happen earlier. Until the folder was synced, the file on disk could still
        // be the former version, which must never be overwritten.
        if isKept { rename(former, spare) }
        // If this fails, the next write fails too, and reports the error.
        if isFirst { try? put(bytes, in: spare, mode: mode) }
    }

    /// Writes and syncs a file. Removes it if that fails, so that no incomplete file remains.
    static func put(
        _ bytes: [UInt8], in path: String, mode: mode_t
    ) throws(FileFailure) {
        let descriptor = open(path, O_WRONLY | O_CREAT | O_CLOEXEC, mode)
        guard descriptor >= 0 else { throw FileFailure(errno: errno) }
        do throws(FileFailure) {
            defer { close(descriptor) }
            // A file from an earlier attempt may be longer and have another mode.
            try check(fchmod(descriptor, mode))
            try write(bytes, to: descriptor)
            try check(ftruncate(descriptor, off_t(bytes.count)))
            try check(fsync(descriptor))
        } catch {
            unlink(path)
            throw error
        }
    }

    /// Reads at most `bytesMax` bytes of a file. Returns nil if there is no such file.
    static func read(_ path: String, bytesMax: Int) throws(FileFailure) -> [UInt8]? {
        let descriptor = open(path, O_RDONLY | O_CLOEXEC)
        guard descriptor >= 0 else {
            guard errno == ENOENT else { throw FileFailure(errno: Glibc.errno) }
            return nil
        }
        defer { close(descriptor) }
        var bytes = [UInt8](repeating: 0, count: bytesMax)
        var count = 0
        while count < bytesMax {
            let read = bytes.withUnsafeMutableBytes {
                Glibc.read(descriptor, $0.baseAddress?.advanced(by: count), bytesMax - count)
            }
            if read < 0, errno == EINTR { continue }
            guard read >= 0 else { throw FileFailure(errno: Glibc.errno) }
            guard read > 0 else { break }
            count += read
        }
        return Array(bytes.prefix(count))
    }

    private static func write(_ bytes: [UInt8], to descriptor: CInt) throws(FileFailure) {
        var rest = bytes[...]
        while !rest.isEmpty {
            let written = rest.withUnsafeBytes {
                Glibc.write(descriptor, $0.baseAddress, $0.count)
            }
            if written < 0, errno == EINTR { continue }
            guard written > 0 else { throw FileFailure(errno: Glibc.errno) }
            rest = rest.dropFirst(written)
        }
    }

    /// Whether the folder's permissions allow this process to write the file.
    static func mayWrite(_ path: String) -> Bool { access(folder(of: path), W_OK) == 0 }

    private static func folder(of path: String) -> String {
        path.lastIndex(of: "/").map { String(path[...$0]) } ?? "."
    }

    private static func syncFolder(of path: String) throws(FileFailure) {
        let descriptor = open(folder(of: path), O_RDONLY | O_DIRECTORY | O_CLOEXEC)
        guard descriptor >= 0 else { throw FileFailure(errno: Glibc.errno) }
        defer { close(descriptor) }
        try check(fsync(descriptor))
    }

    private static func check(_ result: CInt) throws(FileFailure) {
        guard result == 0 else { throw FileFailure(errno: Glibc.errno) }
    }
}
