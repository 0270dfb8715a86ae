package import YAML

/// The policies that an operator can compare and switch to: the file's policies, and three buffers.
extension ScalingPolicy {
    /// A name in a file can't contain a colon, so these never collide with one.
    private static let buffers = [10, 15, 25].map { (name: "buffer:\($0)", percent: $0) }
    /// The hold time of these buffers, unless the file has a buffer with its own.
    private static let bufferHold = Duration.seconds(900)

    /// The names that `choosing` accepts, the active one first.
    package var choices: [String] {
        var names = [active]
        for name in policies.map(\.name) + Self.buffers.map(\.name) where !names.contains(name) {
            if choosing(name) != nil { names.append(name) }
        }
        return names
    }

    /// Returns this file with another active policy; nil if there is no such policy, or if it can't
    /// be selected.
    package func choosing(_ name: String) -> ScalingPolicy? {
        var chosen = self
        chosen.active = name
        if let named = policies.first(where: { $0.name == name }) {
            // Emergency rules alone remove no server, and act under every other policy too.
            if case .thresholds(let thresholds) = named.body, name != active,
                thresholds.rules.allSatisfy(\.ignoresCooldown)
            {
                return nil
            }
            return (try? requireUsable(name)) == nil ? nil : chosen
        }
        guard let percent = Self.buffers.first(where: { $0.name == name })?.percent else {
            return nil
        }
        let holds: [Duration] = policies.compactMap {
            if case .buffer(let buffer) = $0.body { buffer.hold } else { nil }
        }
        let buffer = Buffer(
            of: .metric(.players, .sum), free: .share(Double(percent) / 100),
            text: "players + \(percent)%", hold: holds.first ?? Self.bufferHold)
        chosen.policies.append(
            NamedPolicy(name: name, mark: policies[0].mark, body: .buffer(buffer)))
        return chosen
    }

    /// Throws if the policy, or one that it refers to, has a conflict.
    package func requireUsable(_ policy: String) throws(YAMLError) {
        let used = names(usedBy: policy)
        guard let conflict = conflicts.first(where: { used.contains($0.policy) }) else { return }
        throw YAMLError(at: conflict.mark, conflict.reason)
    }

    /// Whether this file differs from the former one, but only in what the active policy does not use.
    package func isIdleEdit(of former: ScalingPolicy) -> Bool {
        let before = Dictionary(former.settings.map { ($0.name, $0.text) }) { $1 }
        let after = Dictionary(settings.map { ($0.name, $0.text) }) { $1 }
        let changed = Set(before.keys).union(after.keys).filter { before[$0] != after[$0] }
        let used = names(usedBy: active)
        let isIdle = changed.allSatisfy { key in
            key.hasPrefix("policies.") && !used.contains { key.hasPrefix("policies.\($0).") }
        }
        return !changed.isEmpty && isIdle
            && emergencies.elementsEqual(former.emergencies) { $0.isSame(as: $1) }
    }

    private var emergencies: [Rule] { policies.flatMap(\.body.rules).filter(\.ignoresCooldown) }

    /// The rules that never act under the active policy, whatever its schedules select.
    package var idleRules: [Rule] {
        let used = names(usedBy: active)
        return policies.filter { !used.contains($0.name) }.flatMap(\.body.rules)
            .filter { !$0.ignoresCooldown }
    }

    /// The name of a policy, and of all that it refers to directly or through others.
    func names(usedBy policy: String) -> Set<String> {
        var used = Set<String>()
        var open = [policy]
        while let name = open.popLast() {
            guard used.insert(name).inserted else { continue }
            open += policies.first { $0.name == name }?.body.names ?? []
        }
        return used
    }

    /// The name of a choice for people: `buffer, 10 % free`.
    package static func label(of name: String) -> String {
        buffers.first { $0.name == name }.map { "buffer, \($0.percent) % free" } ?? name
    }
}
