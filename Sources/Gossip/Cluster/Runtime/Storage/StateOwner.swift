package import Keys
package import Platform

/// The node that a state directory belongs to, as the file `owner` names it. A promise binds one
/// member of one cluster, so another node must not use it.
package struct StateOwner: Equatable, Sendable {
    package var name: String
    package var cluster: String
    /// Without a key file, the cluster runs on one machine for trying out, and other machines
    /// can't join it.
    package var hasKeyFile: Bool

    private static let bytesMax = 64 << 10

    package init(name: String, cluster: String, hasKeyFile: Bool) {
        self.name = name
        self.cluster = cluster
        self.hasKeyFile = hasKeyFile
    }

    /// Nil if no node has run there, or only an older version that stored no owner.
    package init?(of directory: String) throws(SystemError) {
        let bytes = try File.readIfPresent(directory + "/owner", bytesMax: Self.bytesMax) ?? []
        let lines = String(decoding: bytes, as: UTF8.self).split(separator: "\n").map(String.init)
        guard lines.count >= 3 else { return nil }
        self.init(name: lines[0], cluster: lines[1], hasKeyFile: lines[2] == "keys")
    }

    func save(in directory: String) throws(SystemError) {
        let text = "\(name)\n\(cluster)\n\(hasKeyFile ? "keys" : "no keys")\n"
        try AtomicFile.write(Array(text.utf8), to: directory + "/owner")
    }

    /// Whether both are the same member. That includes a node whose development key has become
    /// a key of its key file.
    package func continues(_ former: StateOwner, in directory: String, keyring: Keyring) -> Bool {
        guard former != self else { return true }
        guard former == StateOwner(name: name, cluster: cluster, hasKeyFile: false),
            var bytes = try? File.read(
                Keyring.developmentFile(in: directory), bytesMax: Self.bytesMax)
        else { return false }
        return (try? Keyring(wiping: &bytes)).map { keyring.keys.contains($0.primary) } ?? false
    }
}
