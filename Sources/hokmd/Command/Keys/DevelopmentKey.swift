import Glibc
import Gossip
import Platform

/// The cluster key of nodes that have no key file: one for each user and cluster on this machine.
/// The first node that needs the key creates it. So these nodes find each other, and other users
/// can't forge a seat token.
struct DevelopmentKey {
    private let path: String

    init(cluster: String) {
        path = "\(RuntimeFolder.path)/hokmd-\(getuid())-\(cluster).key"
    }

    func keyring() throws(Failure) -> Keyring {
        if let keyring = try present() { return keyring }
        guard let key = Key.generate() else {
            throw Failure(.failed, "there is no locked memory for keys")
        }
        // Creates the file under another name first. Otherwise a node that starts at the same time
        // could read half a key. The name is random, since a crash may have left a draft behind, and
        // in containers each node has the same process id.
        let draft = "\(path).\(UInt64.random(in: 0 ... .max))"
        try KeyFile.create(draft, Keyring(primary: key))
        defer { unlink(draft) }
        guard link(draft, path) == 0 || errno == EEXIST else {
            throw Failure(.failed, "key file \(path): \(SystemError.last.description)")
        }
        guard let keyring = try present() else {
            throw Failure(.failed, "key file \(path) was deleted during the start")
        }
        return keyring
    }

    /// The key in the file; nil if there is no file. Other users may be able to write to the
    /// folder, so only a file that belongs to this user is accepted.
    func present() throws(Failure) -> Keyring? {
        var status = stat()
        guard lstat(path, &status) == 0 else { return nil }
        guard status.st_uid == getuid(), status.st_mode & S_IFMT == S_IFREG else {
            throw Failure(
                .badConfiguration, "key file \(path): not a regular file owned by this user")
        }
        return try KeyFile.read(path)
    }
}
