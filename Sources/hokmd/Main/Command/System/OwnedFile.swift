import Glibc
import Platform

/// A file or folder that a command creates for another user.
///
/// Root writes into folders of the service's user here, so no step follows a symbolic link at the path.
struct OwnedFile {
    let path: String
    var user: uid_t
    var group: gid_t
    var mode: mode_t
    /// The time of change in seconds since 1970; nil for the present.
    var time: Int?

    /// The path without symbolic links, if it exists.
    static func absolute(_ path: String) -> String {
        guard let resolved = realpath(path, nil) else { return path }
        defer { free(resolved) }
        return String(cString: resolved)
    }

    /// Replaces the file in one step.
    func write(_ bytes: [UInt8]) throws(Failure) {
        let draft = "\(path).new.\(UInt64.random(in: 0 ... .max))"
        defer { unlink(draft) }
        try failing(as: .failed, about: path) {
            let file = try File(draft, .writeOnly, [.create, .exclusiveCreate])
            defer { file.close() }
            try file.write(bytes)
            try adopt(file)
            try file.sync()
            try SystemError.check(rename(draft, path))
        }
    }

    /// An existing folder stays as it is.
    func makeFolder() throws(Failure) {
        guard mkdir(path, 0o700) == 0 else {
            guard errno == EEXIST else { throw Failure(.failed, "\(path): \(SystemError.last)") }
            return
        }
        try adopt()
    }

    /// Gives an existing file its owner and mode.
    func adopt() throws(Failure) {
        try failing(as: .failed, about: path) {
            let file = try File(path, .readOnly, .noFollow)
            defer { file.close() }
            try adopt(file)
        }
    }

    private func adopt(_ file: File) throws(SystemError) {
        guard geteuid() != 0 || fchown(file.descriptor, user, group) == 0,
            fchmod(file.descriptor, mode & 0o777) == 0
        else { throw .last }
        guard let time = time.map({ timespec(tv_sec: $0, tv_nsec: 0) }) else { return }
        futimens(file.descriptor, [time, time])
    }
}

extension OwnedFile {
    init(path: String, _ status: stat) {
        self.init(path: path, user: status.st_uid, group: status.st_gid, mode: status.st_mode)
    }

    /// A file that only the owner of its folder may access.
    init(private path: String) {
        var status = stat()
        stat(Folder.containing(path), &status)
        self.init(path: path, user: status.st_uid, group: status.st_gid, mode: 0o600)
    }
}
