internal import Glibc

/// Reads and creates small files that other users may not access, such as keys and tokens.
package enum PrivateFile {
    /// Whether a file with these permissions may hold a secret: only its owner has access, or root
    /// owns it and lets one group read it. Kubernetes mounts secrets as `root:fsGroup 0440`.
    package static func isPrivate(mode: UInt32, owner: UInt32, group: UInt32) -> Bool {
        guard mode & 0o077 != 0 else { return true }
        // `root:root 0640` is the result of a umask, not of a decision to share the file.
        let isAccidental = group == 0 && mode & 0o200 != 0
        return owner == 0 && mode & 0o077 == 0o040 && !isAccidental
    }

    /// The command that makes a file private, and leaves it readable for this process.
    package static func remedy(for path: String) -> String {
        var status = stat()
        guard stat(path, &status) == 0, status.st_uid == 0, geteuid() != 0 else {
            return "chmod 600 \(path)"
        }
        let group = getgrgid(getegid()).map { String(cString: $0.pointee.gr_name) }
        return "chgrp \(group ?? "\(getegid())") \(path) && chmod 640 \(path)"
    }

    /// Reads at most `bytesMax` bytes of a file. Returns nil if other users have access to it.
    package static func read(_ path: String, bytesMax: Int) throws(SystemError) -> [UInt8]? {
        let file = try File(path)
        defer { file.close() }
        var status = stat()
        try SystemError.check(fstat(file.descriptor, &status))
        guard isPrivate(mode: status.st_mode, owner: status.st_uid, group: status.st_gid) else {
            return nil
        }
        return try file.read(bytesMax: bytesMax)
    }

    /// Creates a file with these bytes. Never replaces a file: fails with `EEXIST` if there is one.
    /// If writing fails, no file remains.
    package static func create(_ path: String, _ bytes: [UInt8]) throws(SystemError) {
        let file = try File(path, .writeOnly, [.create, .exclusiveCreate])
        defer { file.close() }
        do throws(SystemError) {
            try file.write(bytes)
            try file.sync()
        } catch {
            // A partly written secret would be read as a valid one at the next start.
            unlink(path)
            throw error
        }
    }
}
