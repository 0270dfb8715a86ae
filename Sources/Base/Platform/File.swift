internal import CKernel
internal import Glibc
package import SystemPackage

/// An open file, which its user must close. Every call blocks, so none may be made on an event loop.
package struct File: Sendable {
    private let file: FileDescriptor

    /// Most files fit into the first buffer of `read`.
    private static let firstBufferBytes = 16 << 10

    package init(descriptor: CInt) { file = FileDescriptor(rawValue: descriptor) }

    /// Opens a file that child processes don't inherit.
    ///
    /// - Parameter mode: the permissions of a file that this call creates.
    package init(
        _ path: String, _ access: FileDescriptor.AccessMode = .readOnly,
        _ options: FileDescriptor.OpenOptions = [], mode: UInt32 = 0o600
    ) throws(SystemError) {
        file = try SystemError.catching {
            // `FilePath` would remove a slash at the end, and so hide that the path is wrong.
            try path.withCString { path in
                try FileDescriptor.open(
                    path, access, options: options.union(.closeOnExec),
                    permissions: FilePermissions(rawValue: mode))
            }
        }
    }

    /// Reads a file up to its end, or its first `bytesMax` bytes.
    package static func read(_ path: String, bytesMax: Int) throws(SystemError) -> [UInt8] {
        let file = try File(path)
        defer { file.close() }
        return try file.read(bytesMax: bytesMax)
    }

    /// Returns nil if there is no such file. Any other error may pass, so the caller must not
    /// take it for an empty file.
    package static func readIfPresent(_ path: String, bytesMax: Int) throws(SystemError) -> [UInt8]?
    {
        do { return try read(path, bytesMax: bytesMax) } catch {
            guard error.number == ENOENT else { throw error }
            return nil
        }
    }

    /// Whether anything has this name. It throws if that is unknown.
    package static func exists(_ path: String) throws(SystemError) -> Bool {
        try FileIdentity(of: path) != nil
    }

    /// Creates a pipe whose ends child processes don't inherit.
    package static func pipe() throws(SystemError) -> (read: CInt, write: CInt) {
        let ends = try SystemError.catching { try FileDescriptor.pipe(options: .closeOnExec) }
        return (ends.readEnd.rawValue, ends.writeEnd.rawValue)
    }

    package var descriptor: CInt { file.rawValue }

    package func close() { try? file.close() }

    /// The size in bytes; 0 for a file whose content the kernel generates.
    package func size() throws(SystemError) -> Int {
        var status = stat()
        try SystemError.check(fstat(descriptor, &status))
        return Int(status.st_size)
    }

    /// Reads up to the end of the file, but at most `bytesMax` bytes. It leaves no other copy of
    /// them in memory, so the caller can wipe a secret.
    ///
    /// - Parameter offset: where to start; nil for the file's position, which then advances.
    package func read(from offset: Int? = nil, bytesMax: Int) throws(SystemError) -> [UInt8] {
        var bytes = [UInt8](repeating: 0, count: min(bytesMax, Self.firstBufferBytes))
        var count = 0
        do throws(SystemError) {
            while count < bytesMax {
                if count == bytes.count {
                    // With one byte more than the file has, the next read finds its end.
                    let wanted = max(2 * count, try size() + 1)
                    var other = [UInt8](repeating: 0, count: min(bytesMax, wanted))
                    other.replaceSubrange(..<count, with: bytes)
                    swap(&bytes, &other)
                    explicit_bzero(&other, count)
                }
                let added = try SystemError.catching {
                    try bytes.withUnsafeMutableBytes { buffer in
                        let room = UnsafeMutableRawBufferPointer(rebasing: buffer[count...])
                        guard let offset else { return try file.read(into: room) }
                        return try file.read(fromAbsoluteOffset: Int64(offset + count), into: room)
                    }
                }
                guard added > 0 else { break }
                count += added
            }
        } catch {
            explicit_bzero(&bytes, count)
            throw error
        }
        bytes.removeLast(bytes.count - count)
        return bytes
    }

    /// Writes all bytes. After an error, the file may have a part of them.
    ///
    /// - Parameter offset: where to start; nil for the file's position, which then advances.
    package func write(_ bytes: [UInt8], at offset: Int? = nil) throws(SystemError) {
        _ = try SystemError.catching {
            guard let offset else { return try file.writeAll(bytes) }
            return try file.writeAll(toAbsoluteOffset: Int64(offset), bytes)
        }
    }

    package func resize(to bytesCount: Int) throws(SystemError) {
        try SystemError.catching { try file.resize(to: Int64(bytesCount)) }
    }

    /// Returns when the disk has stored the file.
    package func sync() throws(SystemError) { try SystemError.check(fsync(descriptor)) }
}

/// Creates and lists folders.
package enum Folder {
    /// Creates a folder and all missing folders above it, for this user only.
    package static func make(_ path: String) throws(SystemError) {
        let slashes = path.indices.dropFirst().filter { path[$0] == "/" }
        for end in slashes + [path.endIndex] {
            guard mkdir(String(path[..<end]), 0o700) == 0 || errno == EEXIST else { throw .last }
        }
    }

    /// The names in a folder without `.` and `..`, in no particular order.
    package static func names(in path: String) throws(SystemError) -> [String] {
        guard let stream = opendir(path) else { throw .last }
        defer { closedir(stream) }
        var names: [String] = []
        while let entry = readdir(stream) {
            // An entry ends after its name, so the whole array `d_name` must not be copied.
            let name = withUnsafePointer(to: &entry.pointee.d_name) {
                $0.withMemoryRebound(to: CChar.self, capacity: 256) { String(cString: $0) }
            }
            if name != ".", name != ".." { names.append(name) }
        }
        return names
    }

    /// Returns when the disk has stored the folder's names.
    package static func sync(_ path: String) throws(SystemError) {
        let folder = try File(path, .readOnly, .directory)
        defer { folder.close() }
        try folder.sync()
    }

    /// The space that this user may fill; nil if the file system does not tell.
    package static func freeBytes(at path: String) -> Int? {
        var status = statvfs()
        guard statvfs(path, &status) == 0, status.f_blocks > 0 else { return nil }
        return Int(clamping: status.f_bavail &* status.f_frsize)
    }

    /// The folder that contains a file.
    package static func containing(_ path: String) -> String {
        path.lastIndex(of: "/").map { String(path[...$0]) } ?? "."
    }
}
