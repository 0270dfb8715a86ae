import Glibc
import Keys
import Platform

/// The cluster key of nodes that have no key file: one for each user and cluster on this machine.
/// The first node that needs the key creates it. So these nodes find each other, and other users
/// can't forge a seat token.
///
/// A reboot deletes the shared file. So a node with a state directory keeps the key there too, and
/// shares it again if it is the first to start.
struct DevelopmentKey {
    /// The former keys that a node accepts. The keyring must keep room for an operator's keys.
    private static let formerKeysMax = 3

    private let path: String

    init(cluster: String, folder: String = RuntimeFolder.path) {
        path = "\(folder)/hokmd-\(getuid())-\(cluster).key"
    }

    /// The shared key is always the primary. If another node has created it, the kept keys still
    /// open this node's store and its players' tokens.
    func keyring(stateDirectory: String?) throws(Failure) -> Keyring {
        guard let stateDirectory else { return try shared(proposing: nil) }
        let file = Keyring.developmentFile(in: stateDirectory)
        let kept = try Self.kept(in: file)
        let shared = try shared(proposing: kept?.primary)
        if let kept, kept.primary == shared.primary { return kept }
        let former = (kept?.keys ?? []).filter { $0 != shared.primary }.prefix(Self.formerKeysMax)
        let keyring = Keyring(primary: shared.primary, accepted: Array(former))
        // A full disk does not prevent the start.
        try? Folder.make(stateDirectory)
        try? AtomicFile.write(Array(keyring.fileText.utf8), to: file)
        return keyring
    }

    /// A damaged file is put aside. Wrong permissions can be corrected, so they end the start.
    private static func kept(in file: String) throws(Failure) -> Keyring? {
        guard access(file, F_OK) == 0 else { return nil }
        do { return try KeyFile.read(file) } catch {
            guard (try? PrivateFile.read(file, bytesMax: 1)) != nil,
                (try? FormerFile.putAside(file)) != nil
            else { throw error }
            return nil
        }
    }

    private func shared(proposing proposed: Key?) throws(Failure) -> Keyring {
        if let keyring = try present() { return keyring }
        let key = if let proposed { proposed } else { try KeyFile.newKey() }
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
