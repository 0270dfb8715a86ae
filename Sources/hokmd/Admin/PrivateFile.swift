internal import Glibc

/// Reads and creates small files that other users may not access, such as keys and tokens.
package enum PrivateFile {
    enum Fault: Error, Equatable {
        case unreadable(errno: CInt)
        case exposed
    }

    /// The `errno` of a failed system call.
    package struct SystemFault: Error, Equatable {
        package let errno: CInt
    }

    /// Whether a file with these permissions may hold a secret: only its owner has access, or root
    /// owns it and lets one group read it. Kubernetes mounts secrets as `root:fsGroup 0440`.
    package static func isPrivate(mode: UInt32, owner: UInt32, group: UInt32) -> Bool {
        guard mode & 0o077 != 0 else { return true }
        // `root:root 0640` is the result of a umask, not of a decision to share the file.
        let isAccidental = group == 0 && mode & 0o200 != 0
        return owner == 0 && mode & 0o077 == 0o040 && !isAccidental
    }

    /// Reads the file, at most its first `bytesMax` bytes.
    static func read(_ path: String, bytesMax: Int) throws(Fault) -> [UInt8] {
        let descriptor = open(path, O_RDONLY | O_CLOEXEC)
        guard descriptor >= 0 else { throw .unreadable(errno: errno) }
        defer { close(descriptor) }
        var about = stat()
        guard fstat(descriptor, &about) == 0 else { throw .unreadable(errno: errno) }
        guard isPrivate(mode: about.st_mode, owner: about.st_uid, group: about.st_gid) else {
            throw .exposed
        }
        do throws(SystemFault) {
            return try contents(of: descriptor, bytesMax: bytesMax)
        } catch { throw .unreadable(errno: error.errno) }
    }

    /// Reads an open file, at most `bytesMax` bytes, into a single allocation, so that the caller
    /// can wipe the secret.
    package static func contents(
        of descriptor: CInt, bytesMax: Int
    ) throws(SystemFault) -> [UInt8] {
        var bytes = [UInt8](repeating: 0, count: bytesMax)
        var count = 0
        while count < bytesMax {
            let read = bytes.withUnsafeMutableBytes {
                Glibc.read(descriptor, $0.baseAddress.map { $0 + count }, bytesMax - count)
            }
            if read < 0, errno == EINTR { continue }
            guard read >= 0 else { throw SystemFault(errno: errno) }
            guard read > 0 else { break }
            count += read
        }
        bytes.removeLast(bytesMax - count)
        return bytes
    }

    /// Creates a file with these bytes. Never replaces a file: fails with `EEXIST` if there is one.
    /// If writing fails, no file remains.
    package static func create(_ path: String, _ bytes: RawSpan) throws(SystemFault) {
        let descriptor = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0o600)
        guard descriptor >= 0 else { throw SystemFault(errno: errno) }
        defer { close(descriptor) }
        let fault = bytes.withUnsafeBytes { write($0, to: descriptor) }
        guard fault == 0 else {
            // A partly written secret would be read as a valid one at the next start.
            unlink(path)
            throw SystemFault(errno: fault)
        }
    }

    /// - Returns: 0, or the `errno` of the failure.
    private static func write(_ bytes: UnsafeRawBufferPointer, to descriptor: CInt) -> CInt {
        var rest = bytes[...]
        while !rest.isEmpty {
            let part = UnsafeRawBufferPointer(rebasing: rest)
            let count = Glibc.write(descriptor, part.baseAddress, part.count)
            if count < 0, errno == EINTR { continue }
            guard count > 0 else { return errno }
            rest = rest.dropFirst(count)
        }
        return fsync(descriptor) == 0 ? 0 : errno
    }
}
