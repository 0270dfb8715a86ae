internal import ClusterConfiguration
internal import Core
internal import Gossip

/// The machines of one run, with the oracle that watches them.
final class ConfigurationSite {
    let oracle = ConfigurationOracle()
    private(set) var hosts: [Int: ConfigurationHost] = [:]
    /// The files with which a node is first started; by default it has none.
    var firstFiles: [Int: SimulatedFiles] = [:]
    /// How often a machine has lost what it had stored.
    private(set) var losses = 0
    /// The machines that have left for good.
    var goneMachines: Set<String> = []
    private let bug: InjectedConfigurationBug
    /// The text of each value, for `hokmd config pull`.
    private var texts: [ClusterValue: String] = [:]
    private var serial = 0

    init(bug: InjectedConfigurationBug) { self.bug = bug }

    /// Starts the node's actor. The world may have replaced the node's disk since its last start.
    func makeActor(for node: SimulatedNode) -> ConfigurationActor {
        let host = hosts[node.index] ?? makeHost(for: node)
        hosts[node.index] = host
        if exchange(&host.disk, with: node.disk.id) != node.disk.id {
            if host.role.hasDisk { restore(host) } else { losses += 1 }
        }
        if host.stored?.hasBaseline != true { oracle.recordStartWithoutBaseline(of: host) }
        host.commands = []
        let actor = ConfigurationActor(host, oracle: oracle, bug: bug)
        host.actor = actor
        host.openCommands = 0
        oracle.checkForLoss(among: hosts.values.filter { !goneMachines.contains($0.name) })
        return actor
    }

    private func makeHost(for node: SimulatedNode) -> ConfigurationHost {
        let role = NodeRole(
            modes: node.modes, hasDisk: node.hasStateDirectory && !node.isLaunched,
            facesPlayers: node.modes.contains(.balancer), isFurther: node.isLaunched)
        let host = ConfigurationHost(
            name: node.name, role: role, files: firstFiles[node.index] ?? [:], disk: node.disk.id)
        oracle.recordFiles(of: host)
        return host
    }

    func restore(_ host: ConfigurationHost) {
        host.restore(bug: bug)
        oracle.forgetEdits(of: host)
        losses += 1
    }

    // MARK: Files

    /// A text that no file has had before.
    func fresh(_ start: String) -> String {
        serial += 1
        return "\(start)-\(serial)"
    }

    /// Makes one edit. A bad one has a typo, lacks a setting that it needs, or may not fit the cluster's values.
    func change(_ files: inout SimulatedFiles, isBad: Bool, using random: inout Randomness) {
        let setting = SimulatedSetting.allCases[
            random.pick(0...SimulatedSetting.allCases.count - 1)]
        switch setting {
        case .auth, .keys:
            files[setting] = fresh(isBad && setting == .keys ? SimulatedSetting.typo : "v")
            guard !isBad else { break }
            for needed in [SimulatedSetting.auth, .keys] {
                files[needed] = files[needed] ?? fresh("v")
            }
        case .min, .max, .provisioner:
            let max = files[.max] ?? fresh("9")
            files[.max] = setting == .max ? fresh(isBad ? "1" : "9") : max
            if setting != .max { files[setting] = fresh("\(random.pick(1...5))") }
        case .certificate:
            files[setting] = fresh(isBad ? SimulatedSetting.typo : random.chance(0.7) ? "a" : "b")
        case .words, .webhook:
            let isLarge = setting == .words && random.chance(0.1)
            files[setting] = fresh(
                isBad ? SimulatedSetting.typo : isLarge ? SimulatedSetting.large : "v")
        case .bots, .basePath, .port: files[setting] = fresh("v")
        }
        for (setting, text) in files { texts[setting.value(text).value] = text }
    }

    /// The machine's files after `hokmd config pull`.
    func pulled(by host: ConfigurationHost) -> SimulatedFiles {
        guard let version = host.actor?.machine?.status.version else { return host.files }
        var files = host.files
        for setting in SimulatedSetting.allCases where !setting.key.part.isOffered {
            files[setting] = version.values[setting.key].flatMap { texts[$0] }
        }
        return files
    }
}
