package import YAML

extension ScalingPolicy {
    /// Reads a policy file.
    ///
    /// - Parameters:
    ///   - file: the file's name in error messages.
    ///   - zone: returns the compiled time zone of a name, as in /usr/share/zoneinfo, or `nil` if
    ///     there is none.
    ///   - hasZones: whether the machine has any time zones. If it has none, a missing time zone is
    ///     an error only if the active policy or one that it refers to needs it.
    package init(
        _ bytes: Span<UInt8>, file: String, hasZones: Bool = true, zone: (String) -> [UInt8]?
    ) throws(YAMLError) {
        guard let root = try YAMLNode.parse(bytes, file: file)?.rejoiningCalls() else {
            throw YAMLError(at: SourcePosition(file: file, line: 1, column: 1), "the file is empty")
        }
        let zones = try PolicyZones(root, hasZones: hasZones, zone: zone)
        self = try PolicyDecoder(root: root, zones: zones).policy()
        settings = root.settings()
        try requireUsable(active)
        warnings = Lint(policy: self, root: root).warnings
        if let fatal = warnings.first(where: \.isFatal) {
            throw YAMLError(at: fatal.mark, fatal.reason)
        }
    }
}

/// Converts the YAML tree to a policy. Unknown keys and invalid values are errors.
private struct PolicyDecoder {
    let root: YAMLNode
    let zones: PolicyZones

    func policy() throws(YAMLError) -> ScalingPolicy {
        let known = [
            "apiVersion", "kind", "policy", "mode", "limits", "capacity", "cost", "guards",
            "policies", "provisioner", "rollout", "balancers", "dns", "crowds",
        ]
        _ = try root.mapping(allowedKeys: known)
        for (key, word) in [("apiVersion", "hokmd/v1"), ("kind", "ScalingPolicy")] {
            let node = try root.required(key)
            guard try node.string() == word else { throw node.expected(word) }
        }
        let entries = try root.required("policies").mapping()
        guard entries.count <= PolicyLimits.rulesMax else {
            throw YAMLError(at: entries[0].keyMark, "more than \(PolicyLimits.rulesMax) policies")
        }
        let names = entries.map(\.key)
        _ = try root["limits"]?.mapping(allowedKeys: ["min", "max", "maxUp", "maxDown"])
        let limits = try InstanceLimits(root["limits"])
        let activeNode = try root.required("policy")
        let active = try activeNode.string()
        var bodies = BodyDecoder(limits: limits, zones: zones.loaded)
        var policies: [NamedPolicy] = []
        for entry in entries {
            guard entry.key.utf8.allSatisfy(isNameByte) else {
                throw YAMLError(at: entry.keyMark, "a policy's name has only letters, digits, -_.")
            }
            policies.append(
                NamedPolicy(
                    name: entry.key, mark: entry.keyMark,
                    body: try bodies.named(entry.key, entry.value)))
        }
        for use in [(name: active, mark: activeNode.mark)] + bodies.uses
        where !names.contains(use.name) {
            let hint =
                nearest(to: use.name, in: names).map { "did you mean \($0)?" }
                ?? "there are: \(names.joined(separator: ", "))"
            throw YAMLError(at: use.mark, "no policy \(quoted(use.name)); \(hint)")
        }
        try PolicyReferences(policies: policies).check()
        let provisioner = try ProvisionerChoice(in: root)
        // Programs that read YAML 1.1, such as Ansible, write `off` back as `false`.
        let isOff = try root["mode"]?.string().lowercased() == "false"
        return ScalingPolicy(
            active: active, mode: isOff ? .off : try root["mode"]?.choice() ?? .act, limits: limits,
            capacity: try capacity(root.required("capacity")), cost: try root["cost"].map(cost),
            guards: try Guards(root["guards"], readyWithin: provisioner.type.readyWithin),
            policies: policies,
            provisioner: provisioner, rollout: try root["rollout"].map(RolloutPolicy.init),
            balancers: try root["balancers"].map(BalancerPolicy.init),
            conflicts: zones.missing + bodies.conflicts, warnings: [],
            crowds: try root["crowds"].map(crowds) ?? [],
            billingStep: try root["cost"]?["billingStep"].map(billingStep))
    }

    private func crowds(_ node: YAMLNode) throws(YAMLError) -> [Crowd] {
        let entries = try node.sequence()
        guard entries.count <= PolicyLimits.chainMax else {
            throw YAMLError(at: node.mark, "more than \(PolicyLimits.chainMax) crowds")
        }
        return try entries.map { entry throws(YAMLError) in try Crowd(entry, zones: zones.loaded) }
    }

    private func billingStep(_ node: YAMLNode) throws(YAMLError) -> BillingStep {
        BillingStep(length: try node.span(min: .seconds(1)))
    }

    private func capacity(_ node: YAMLNode) throws(YAMLError) -> Capacity {
        _ = try node.mapping(allowedKeys: ["playersPerInstance", "startTime"])
        var startTime: Duration?
        if let value = node["startTime"], try value.string() != "auto" {
            startTime = try value.span(min: .milliseconds(1))
        }
        let value = try node.required("playersPerInstance")
        let players = try? value.double(in: CapacityMeasurement.range)
        guard players != nil || (try? value.string()) == "auto" else {
            throw value.expected("auto or a number from 1 to 1000000")
        }
        return Capacity(playersPerInstance: players, startTime: startTime)
    }

    private func cost(_ node: YAMLNode) throws(YAMLError) -> Cost {
        _ = try node.mapping(allowedKeys: [
            "pricePerInstanceHour", "spotPrice", "spotShare", "budgetPerDay", "onBudget",
            "currency", "revenuePerMatch", "revenueField", "fixedPerHour", "billingStep",
        ])
        let range = 0...1_000_000.0
        let price = try node.required("pricePerInstanceHour").double(in: range)
        return Cost(
            pricePerInstanceHour: price,
            spotPrice: try node["spotPrice"]?.double(in: range) ?? price,
            spotShare: try node["spotShare"]?.share() ?? 0,
            budgetPerDay: try node["budgetPerDay"]?.double(in: range),
            onBudget: try node["onBudget"]?.choice() ?? .hold,
            currency: try node["currency"].map(currency),
            revenuePerMatch: try node["revenuePerMatch"]?.double(in: range),
            revenueField: try node["revenueField"].map(field),
            fixedPerHour: try node["fixedPerHour"]?.double(in: range))
    }

    private func field(_ node: YAMLNode) throws(YAMLError) -> String {
        let path = try node.string()
        let keys = path.split(separator: ".", omittingEmptySubsequences: false)
        guard path.utf8.count <= 100, !keys.contains(""),
            path.allSatisfy({ $0.isASCII && ($0.isLetter || $0.isNumber || "._-".contains($0)) })
        else { throw node.expected("the name of a member of ref, such as fee or price.fee") }
        return path
    }

    private func currency(_ node: YAMLNode) throws(YAMLError) -> String {
        let code = try node.string()
        guard code.utf8.count == 3, code.allSatisfy({ $0.isASCII && $0.isUppercase }) else {
            throw node.expected("three capital letters, such as EUR")
        }
        return code
    }
}

extension ProvisionerChoice {
    /// Reads the sections `provisioner` and `dns` of a policy file.
    package init(in root: YAMLNode) throws(YAMLError) {
        guard let node = root["provisioner"] else {
            self.init(type: .process, settings: nil, dns: root["dns"])
            return
        }
        _ = try node.mapping()
        self.init(type: try node.required("type").choice(), settings: node, dns: root["dns"])
    }
}

extension InstanceLimits {
    init(_ node: YAMLNode?) throws(YAMLError) {
        let range = 1...PolicyLimits.instancesMax
        self.init(
            min: try node?["min"]?.int(in: 0...range.upperBound) ?? 2,
            max: try node?["max"]?.int(in: range) ?? 20,
            maxUp: try node?["maxUp"]?.int(in: range) ?? 3,
            maxDown: try node?["maxDown"]?.int(in: range) ?? 2)
        guard let node, min > max else { return }
        throw YAMLError(at: (node["min"] ?? node).mark, "min \(min) is above max \(max)")
    }
}

extension PolicyBody {
    /// The policies that this one refers to.
    var names: [String] {
        switch self {
        case .named(let name): [name]
        case .chain(let links): links.flatMap(\.body.names)
        case .predictive(let predictive): predictive.floor.names + predictive.fallback.names
        case .thresholds, .target, .buffer, .fixed: []
        }
    }

    /// The rules that are written within this policy.
    var rules: [Rule] {
        switch self {
        case .thresholds(let thresholds): thresholds.rules
        case .chain(let links): links.flatMap(\.body.rules)
        case .predictive(let predictive):
            // A floor without a fallback serves as both.
            predictive.floor.rules
                + (predictive.fallback == predictive.floor ? [] : predictive.fallback.rules)
        case .named, .target, .buffer, .fixed: []
        }
    }
}
