import Glibc
import Gossip
import Platform

/// A node's configuration file, for the commands that change it.
struct ConfigurationFile {
    let path: String
    let text: String
    /// What the file alone configures.
    let settings: Settings

    /// A missing file counts as an empty one.
    init(_ path: String) throws(Failure) {
        do throws(SettingsError) {
            let isMissing = access(path, F_OK) != 0 && errno == ENOENT
            let bytes = isMissing ? [] : try TextFile.readText(path)
            try self.init(path, text: String(decoding: bytes, as: UTF8.self))
        } catch { throw Failure(error) }
    }

    init(_ path: String, text: String) throws(SettingsError) {
        (self.path, self.text) = (path, text)
        settings = try Settings(flags: ["--config", path], variable: { _ in nil }) { _ in
            Array(text.utf8)
        }
    }

    /// The file with these options. Commas separate the items of a list. Nothing is written yet.
    func setting(_ options: [String: String]) throws(Failure) -> ConfigurationFile {
        var (edited, expected) = (ConfigurationText(text), settings)
        for setting in Settings.table {
            guard let values = options[setting.name].map(setting.values) else { continue }
            do throws(InvalidValue) {
                try setting.apply(&expected, values)
            } catch { throw Failure(.badUsage, "\(setting.flag): \(error.reason)") }
            guard setting.texts(expected) != setting.texts(settings) else { continue }
            let items = values.map(ConfigurationText.scalar).joined(separator: ", ")
            edited.set(setting.name, to: setting.arity == .list ? "[\(items)]" : items)
        }
        do throws(SettingsError) {
            let file = try ConfigurationFile(path, text: edited.text)
            if Settings.table.allSatisfy({ $0.texts(file.settings) == $0.texts(expected) }) {
                return file
            }
        } catch {
            guard case .file = error else { throw Failure(error) }
        }
        throw Failure(
            .badConfiguration,
            "\(path) cannot be edited: begin each option on a line of its own, as NAME: VALUE")
    }

    /// Keeps the file's owner and mode, and a symbolic link to it.
    func write() throws(Failure) {
        let target = Self.absolute(path)
        var status = stat()
        if stat(target, &status) != 0 {
            (status.st_uid, status.st_gid, status.st_mode) = (geteuid(), getegid(), 0o644)
        }
        try Self.replace(target, by: text, like: status)
    }

    /// Where the commands store the cluster's keys. The node must be able to write there.
    var keyPath: String {
        let stateFolder = settings.stateDirectory?.text
        let folder =
            path == PackageService.configuration
            ? PackageService.stateFolder : stateFolder ?? Folder.containing(path)
        return Self.absolute(folder) + "/cluster.key"
    }

    /// Throws if the file or the keys could not be written.
    func requireWritable() throws(Failure) {
        try? Folder.make(Folder.containing(keyPath))
        for file in [Self.absolute(path), keyPath] where !AtomicFile.mayWrite(file) {
            throw Failure(.failed, "\(file): \(SystemError.last)")
        }
    }

    /// Stores the keys for the owner of their folder. A former file stays beside the new one.
    func store(_ keyring: Keyring) throws(Failure) {
        var status = stat()
        stat(Folder.containing(keyPath), &status)
        status.st_mode = 0o600
        do { try FormerFile.putAside(keyPath, as: "\(SystemClock.seconds)") } catch {
            throw Failure(.failed, "\(keyPath): \(error)")
        }
        try Self.replace(keyPath, by: keyring.fileText, like: status)
    }

    private static func absolute(_ path: String) -> String {
        guard let resolved = realpath(path, nil) else { return path }
        defer { free(resolved) }
        return String(cString: resolved)
    }

    /// Root writes into a folder of the service's user here, so no step follows a symbolic link.
    private static func replace(_ path: String, by text: String, like status: stat) throws(Failure)
    {
        let draft = "\(path).new.\(UInt64.random(in: 0 ... .max))"
        defer { unlink(draft) }
        do throws(SystemError) {
            let file = try File(draft, .writeOnly, [.create, .exclusiveCreate])
            defer { file.close() }
            guard geteuid() != 0 || fchown(file.descriptor, status.st_uid, status.st_gid) == 0,
                fchmod(file.descriptor, status.st_mode & 0o777) == 0
            else { throw .last }
            try file.write(Array(text.utf8))
            try file.sync()
            guard rename(draft, path) == 0 else { throw .last }
        } catch { throw Failure(.failed, "\(path): \(error)") }
    }
}
