import ClusterConfiguration
import Core
import Gossip
import Platform

/// What a node has of the configuration before gossip starts: its own files, and its stored copy.
struct ConfigurationStart: Sendable {
    let files: OwnFiles
    /// Nil if the node has none, or if it is damaged.
    var stored: StoredConfiguration?
    /// Nil unless an earlier release has run in the state directory.
    private(set) var legacy: LegacyState?
    private let name: String

    /// It blocks.
    init(_ settings: Settings, reread: @escaping @Sendable () throws(SettingsError) -> Settings)
        throws(Failure)
    {
        files = OwnFiles(settings, reread: reread)
        name = settings.nodeName
        guard let folder = settings.stateDirectory?.text else { return }
        let path = "\(folder)/\(StoredConfiguration.fileName)"
        // Gossip reports a state directory that the node can't read.
        let bytes = try? File.read(path, bytesMax: StoredConfiguration.bytesMax)
        stored = bytes.flatMap(StoredConfiguration.init)
        if stored == nil, let bytes, StoredConfiguration.isNewer(bytes) {
            throw Failure(
                .unavailable, Failure.reason(of: GossipError.newerState(path: path, release: nil)))
        }
        if stored?.isBlank != false {
            legacy = LegacyState(in: folder, of: settings, files: files.local)
        }
    }

    /// Throws if a mistake in the node's files leaves it without any values to start with.
    func requireUsable() throws(Failure) {
        guard let mistake = files.mistakes.first(where: \.isFatal) else { return }
        let machine = makeMachine(now: .origin).machine
        let hasPolicy = machine.status.hasPolicy && mistake.alarm == .policyRefused
        guard machine.status.version == nil, !hasPolicy else { return }
        let subject =
            ["certificate", "policy", "database"].contains(mistake.subject)
            ? "" : "\(mistake.subject): "
        throw Failure(.badConfiguration, subject + mistake.reason)
    }

    /// The settings with which the node will probably run. They are final only when it has met its cluster.
    var provisional: Settings {
        let machine = makeMachine(now: .origin).machine
        var settings = files.settings.following(machine.status, contents: machine.contents)
        guard machine.status.version == nil else { return settings }
        for (row, key) in Settings.shared where !key.part.isOffered {
            let value = machine.status.values[key] ?? files.local.values[key]
            settings.set(row, to: value, contents: machine.contents)
        }
        return settings
    }

    /// The machine, with the effects that its first events had.
    func makeMachine(now: Instant) -> (
        machine: ConfigurationMachine, effects: [ConfigurationEffect]
    ) {
        var machine = ConfigurationMachine(
            name: name, role: files.settings.role, rules: VersionCheck(),
            stored: stored ?? StoredConfiguration(), files: legacy?.files ?? files.local, now: now)
        var generator = Randomness.system()
        let events: [ConfigurationEvent] =
            legacy.map { [.legacy(followed: $0.followed), .files(files.local)] } ?? []
        let effects = events.flatMap { machine.handle($0, now: now, using: &generator) }
        return (machine, effects)
    }
}

extension SettingsArguments {
    /// The settings for a command that works on a node's data. They include the stored values of its cluster.
    func settingsInForce() throws(Failure) -> Settings {
        let start = try ConfigurationStart(try settings(), reread: read)
        if let mistake = start.files.mistakes.first(where: {
            $0.subject == OptionFile.storeURL.subject
        }) {
            throw Failure(.badConfiguration, mistake.reason)
        }
        return start.provisional
    }
}
