import Glibc
import Keys
import NodeAdmin
import Platform
import Text

/// A node's configuration file, for the commands that change it.
struct ConfigurationFile {
    let path: String
    let text: String
    /// What the file alone configures.
    let settings: Settings
    /// False if the node's flags or variables may complete the file.
    private let isWhole: Bool

    /// A missing file counts as an empty one.
    init(_ path: String, isWhole: Bool = true) throws(Failure) {
        do throws(SettingsError) {
            let isMissing = access(path, F_OK) != 0 && errno == ENOENT
            let bytes = isMissing ? [] : try TextFile.readText(path)
            try self.init(path, text: String(decoding: bytes, as: UTF8.self), isWhole: isWhole)
        } catch { throw Failure(error) }
    }

    init(_ path: String, text: String, isWhole: Bool = true) throws(SettingsError) {
        self.path = path
        self.text = text
        self.isWhole = isWhole
        settings = try Settings(
            flags: ["--config", path], isWhole: isWhole, variable: { _ in nil }
        ) { _ in
            Array(text.utf8)
        }
    }

    /// The file with these options. Commas separate the items of a list, and an empty text unsets an
    /// option. Nothing is written yet.
    func setting(_ options: [String: String]) throws(Failure) -> ConfigurationFile {
        var edited = ConfigurationText(text)
        var expected = settings
        for setting in Settings.table {
            guard let text = options[setting.name] else { continue }
            let values = text.isEmpty ? [] : setting.values(in: text)
            do throws(InvalidValue) {
                try setting.apply(&expected, values)
            } catch { throw Failure(.badUsage, "\(setting.flag): \(error.reason)") }
            guard setting.texts(expected) != setting.texts(settings) else { continue }
            let items = values.map(ConfigurationText.scalar).joined(separator: ", ")
            let value = setting.arity == .list ? "[\(items)]" : items
            edited.set(setting.name, to: values.isEmpty ? nil : value)
        }
        do throws(SettingsError) {
            let file = try ConfigurationFile(path, text: edited.text, isWhole: isWhole)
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
        let target = OwnedFile.absolute(path)
        var status = stat()
        if stat(target, &status) != 0 {
            status.st_uid = geteuid()
            status.st_gid = getegid()
            status.st_mode = 0o644
        }
        try OwnedFile(path: target, status).write(Array(text.utf8))
    }

    /// Where the commands store the cluster's keys. The node must be able to write there.
    var keyPath: String {
        let stateFolder = settings.stateDirectory?.text
        let folder =
            path == PackageService.configuration
            ? PackageService.stateFolder : stateFolder ?? Folder.containing(path)
        return OwnedFile.absolute(folder) + "/cluster.key"
    }

    /// Throws if the file or the keys could not be written.
    func requireWritable() throws(Failure) {
        // Without the folder, the check below fails and names the file.
        try? Folder.make(Folder.containing(keyPath))
        for file in [OwnedFile.absolute(path), keyPath] where !AtomicFile.mayWrite(file) {
            throw Failure(.failed, "\(file): \(SystemError.last)")
        }
    }

    /// Throws if this machine is in a cluster, or if the package's service has rooms or results.
    func requireNothingToLose(orResults: Bool = false) throws(Failure) {
        guard settings.keyFile == nil else {
            throw Failure(
                .failed,
                "\(path) has a key-file, so this machine is in a cluster; run the line on the "
                    + "new machine, or add --force to leave that cluster")
        }
        guard path == PackageService.configuration else { return }
        if let rooms = AdminClient.status(of: settings)?.rooms.total, rooms > 0 {
            throw Failure(
                .failed, "this machine has \(Quantities.counted(rooms, "room")); --force ends them")
        }
        guard orResults else { return }
        guard let page = try? AdminClient.owner(of: settings).send(GetBackupPage()) else {
            throw Failure(
                .failed,
                "the service does not answer, and may have results; start it, or add --force")
        }
        guard page.value["count"]?.int == 0 else {
            throw Failure(.failed, "this machine has results of its own; --force puts them aside")
        }
    }

    /// Stores the keys for the owner of their folder. A former file stays beside the new one.
    func store(_ keyring: Keyring) throws(Failure) {
        try failing(as: .failed, about: keyPath) {
            try FormerFile.putAside(keyPath, as: "\(SystemClock.seconds)")
        }
        try OwnedFile(private: keyPath).write(Array(keyring.fileText.utf8))
    }
}
