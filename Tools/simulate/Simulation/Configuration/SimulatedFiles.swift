internal import ClusterConfiguration
internal import Gossip

/// A small table of settings that has one of each kind of the product's: texts, files, secrets, settings that need
/// each other, a policy, and a listener with its certificate.
enum SimulatedSetting: String, CaseIterable {
    case bots, auth, keys, basePath, words, webhook, min, max, provisioner, port, certificate

    var key: SettingKey {
        switch self {
        case .bots: SettingKey(.rooms, rawValue)
        case .auth, .keys, .basePath, .words: SettingKey(.players, rawValue)
        case .webhook: SettingKey(.results, rawValue)
        case .min, .max, .provisioner: SettingKey(.policy, rawValue)
        case .port, .certificate: SettingKey(.listener, rawValue)
        }
    }

    var isSecret: Bool { [.keys, .webhook, .certificate].contains(self) }
    var isFile: Bool { isSecret || self == .words }

    /// A file with this word in its text has a mistake.
    static let typo = "typo"
    /// A word list with this word is too large for one message.
    static let large = "large"

    /// The value that a node reads from the text, with its content.
    func value(_ text: String) -> (value: ClusterValue, content: [UInt8]?) {
        guard isFile else { return (.text(text), nil) }
        let padding = text.contains(Self.large) ? GossipLimits.messageBytesMax / 2 + 1 : 0
        let bytes = Array(text.utf8) + [UInt8](repeating: 0, count: padding)
        let digest = ContentDigest(of: bytes)
        return (isSecret ? .secret(digest) : .content(digest), bytes)
    }
}

/// The files of one machine.
typealias SimulatedFiles = [SimulatedSetting: String]

extension LocalFiles {
    /// Reads the files as the product's shell does.
    init(_ files: SimulatedFiles, role: NodeRole, bug: InjectedConfigurationBug) {
        self.init()
        unstated = Set(Part.all.filter { ($0.isOffered || role.isFurther) && !role.uses($0) })
        if files[.max] == nil, !role.uses(.policy) { unstated.insert(.policy) }
        for setting in SimulatedSetting.allCases where states(setting.key.part) {
            guard let text = files[setting] else { continue }
            if bug == .unsharedProvisioner, setting == .provisioner { continue }
            guard !text.contains(SimulatedSetting.typo) || bug == .unchecked else {
                invalid.insert(setting.key)
                continue
            }
            let (value, content) = setting.value(text)
            values[setting.key] = content.map { add($0, isSecret: setting.isSecret) } ?? value
        }
    }
}

/// The rules of the simulated settings.
struct SimulatedRules: ConfigurationRules {
    var acceptsAll = false

    func mistake(
        in values: ClusterValues, changed: [SettingKey], contents: [ContentDigest: [UInt8]]
    ) -> String? {
        guard !acceptsAll else { return nil }
        func has(_ setting: SimulatedSetting) -> Bool { values[setting.key] != nil }
        func number(_ setting: SimulatedSetting) -> Int? {
            guard case .text(let text) = values[setting.key] else { return nil }
            return Int(text.prefix { $0.isNumber })
        }
        if has(.auth) != has(.keys) { return "auth and keys need each other" }
        if let min = number(.min), min > number(.max) ?? 0 { return "min is above max" }
        let typo = Array(SimulatedSetting.typo.utf8)
        let hasTypo = values.digests.contains { contents[$0]?.prefix(40).contains(typo) == true }
        return hasTypo ? "a file has a mistake" : nil
    }

    func objection(toRemoving key: SettingKey) -> String? { nil }

    /// The first letter of a certificate stands for its host names.
    func renews(_ content: [UInt8], _ former: [UInt8]) -> Bool { content.first == former.first }
}

/// Removes one rule of the configuration. Each brings back a fault that hokmd has had.
package enum InjectedConfigurationBug: String, CaseIterable, Sendable {
    case none
    /// The files of a node that joins count as an edit, so a test balancer changes the cluster.
    case joinerEdits
    /// A restore brings the old files without their baseline, so a leaked key or an expired certificate returns.
    case restoreEdits
    /// A node serves with its own files before it has the cluster's configuration.
    case servesEarly
    /// A file with a mistake goes to the other nodes.
    case unchecked
    /// The section `provisioner` is not part of the configuration, so its edit is ignored.
    case unsharedProvisioner
    /// A node with a full disk confirms that it has stored a version.
    case unstoredDraft
    /// A launched server gets all secrets.
    case allSecrets
}
