internal import Policy
internal import Provisioners
internal import Text

/// Finds the rented machines that the scaler will neither delete nor upgrade by itself.
struct LeftBehind {
    let rented: [Instance]
    let policy: ScalingPolicy
    let rollouts: RolloutRecord
    let context: ScalerContext

    /// Other nodes get only 400 bytes of an alarm.
    private static let namesMax = 6

    /// The text about the machines that stay because the scaler does not act.
    var unattended: String? {
        guard policy.mode != .act else { return nil }
        let mayReturn = policy.mode == .off && !context.settings.isDryRun
        let staying = rented.filter { !mayReturn || !$0.isExempt || $0.phase == .ready }
        guard !staying.isEmpty else { return nil }
        let fact = "The scaler does not act, and these machines stay rented: \(names(of: staying))."
        if mayReturn, staying.allSatisfy(\.isReturned) {
            return "\(fact) They go when the other nodes have seats for all players."
        }
        let first = mayReturn ? "" : "set `mode: off` and `dry-run: false`, and "
        return "\(fact) Let it act, or \(first)run `hokmd machines return --all`."
    }

    /// The text about the machines that keep an earlier release than the scalers.
    func outdated(beside release: String?) -> String? {
        guard let release, rollouts.active == nil, !context.settings.isCopy else { return nil }
        func isOlder(_ version: String?) -> Bool {
            version.map {
                $0 != release && Self.numbers($0).lexicographicallyPrecedes(Self.numbers(release))
            }
                ?? false
        }
        let isFollowing = { (node: Instance) in
            node.id.mode == "balancer" && rollouts.isOutdated(balancer: node, context)
                && policy.mode == .act
        }
        let old = rented.filter { $0.phase == .ready && isOlder($0.version) && !isFollowing($0) }
        let isHeld = context.settings.launchesReleases && isOlder(rollouts.version)
        guard isHeld || !old.isEmpty else { return nil }
        let fact =
            isHeld
            ? "rented machines get \(rollouts.version ?? "")"
            : "these rented machines run an earlier release: \(names(of: old))"
        let remedy =
            policy.rollout?.version != nil
            ? "Change or remove rollout.version in the policy."
            : "Replace them with `hokmd rollout start --version \(release)`."
        return "The scalers run \(release), but \(fact). \(remedy)"
    }

    private func names(of instances: [Instance]) -> String {
        Quantities.listed(instances.map(\.id.name), atMost: Self.namesMax)
    }

    /// The major, minor and patch number. A name of another form counts as later than every release.
    private static func numbers(_ version: String) -> [Int] {
        version.split { !$0.isASCII || $0.isPunctuation || $0.isSymbol }.prefix(3).map {
            Int($0) ?? .max
        }
    }
}
