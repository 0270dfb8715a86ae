internal import Glibc

/// Writes files, for this user only, so that after a power failure each has its old or its new
/// content.
///
/// Each method writes a draft, syncs it, renames it and syncs the folder. Pillai et al. explain why
/// each step is needed ("All File Systems Are Not Created Equal", OSDI 2014, section 4).
package enum AtomicFile {
    /// Writes a file that other processes may write at the same time.
    package static func write(_ bytes: [UInt8], to path: String) throws(SystemError) {
        // The name is random because several nodes may share a key file, and in containers they
        // have the same process id.
        try write(bytes, to: path, draft: "\(path).new.\(UInt64.random(in: 0...(.max)))")
    }

    /// Writes a file through a draft of this name. With a fixed name, crashes leave only one draft.
    package static func write(_ bytes: [UInt8], to path: String, draft: String) throws(SystemError)
    {
        defer { unlink(draft) }
        try put(bytes, in: draft)
        try commit(draft, to: path)
    }

    /// Writes a file that a single process writes repeatedly. It reuses the disk blocks of the
    /// version before the last one, so that it also succeeds on a full disk.
    package static func rewrite(_ bytes: [UInt8], to path: String) throws(SystemError) {
        let spare = "\(path).spare"
        let former = "\(path).former"
        // After a crash, this name may still exist as a second link to the current file.
        unlink(former)
        try put(bytes, in: spare)
        let isKept = link(path, former) == 0
        let isFirst = !isKept && errno == ENOENT
        try commit(spare, to: path)
        // This must not happen earlier. Until the folder was synced, the file on disk could still
        // be the former version, which must never be overwritten.
        if isKept { rename(former, spare) }
        // If this fails, the next write fails too, and reports the error.
        if isFirst { try? put(bytes, in: spare) }
    }

    /// Writes and syncs a file in place. Removes it if that fails, so that no incomplete file
    /// remains.
    package static func put(_ bytes: [UInt8], in path: String) throws(SystemError) {
        let file = try File(path, .writeOnly, .create)
        do throws(SystemError) {
            defer { file.close() }
            // A file from an earlier attempt may be longer and have another mode.
            try SystemError.check(fchmod(file.descriptor, 0o600))
            try file.write(bytes)
            try file.resize(to: bytes.count)
            try file.sync()
        } catch {
            unlink(path)
            throw error
        }
    }

    /// Whether the folder's permissions allow this process to write the file.
    package static func mayWrite(_ path: String) -> Bool {
        access(Folder.containing(path), W_OK) == 0
    }

    /// Gives a synced draft its name.
    package static func commit(_ draft: String, to path: String) throws(SystemError) {
        try SystemError.check(rename(draft, path))
        try Folder.sync(Folder.containing(path))
    }
}
