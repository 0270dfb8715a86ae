internal import YAML

/// Checks how the policies of a file use each other.
///
/// A floor can also be the fallback, and both can name the same policy. So a short file can describe a tree with
/// billions of parts, and each walk here ends at a limit.
struct PolicyReferences {
    let policies: [NamedPolicy]

    func check() throws(YAMLError) {
        var forecasts = 0
        for policy in policies {
            let parts = try parts(of: policy, followsNames: false)
            forecasts += parts.count { if case .predictive = $0 { true } else { false } }
            guard forecasts <= PolicyLimits.forecastsMax else {
                throw YAMLError(
                    at: policy.mark, "the file has more than \(PolicyLimits.forecastsMax) forecasts"
                )
            }
        }
        for policy in policies { try refuseCycle(through: policy) }
        for policy in policies { _ = try parts(of: policy, followsNames: true) }
    }

    /// A policy that refers to itself through others would never reach a decision.
    private func refuseCycle(through policy: NamedPolicy) throws(YAMLError) {
        var seen = Set<String>()
        var open = policy.body.names
        while let name = open.popLast() {
            guard name != policy.name else {
                throw YAMLError(at: policy.mark, "policy \(quoted(name)) leads back to itself")
            }
            if seen.insert(name).inserted { open += body(named: name)?.names ?? [] }
        }
    }

    private func parts(of policy: NamedPolicy, followsNames: Bool) throws(YAMLError) -> [PolicyBody]
    {
        var found: [PolicyBody] = []
        var open = [policy.body]
        while let part = open.popLast() {
            found.append(part)
            guard found.count <= PolicyLimits.partsMax else {
                throw YAMLError(
                    at: policy.mark,
                    "policy \(quoted(policy.name)) has more than \(PolicyLimits.partsMax) parts, "
                        + "counting each use of another policy; nest fewer floors and fallbacks")
            }
            switch part {
            case .named(let name):
                if followsNames, let body = body(named: name) { open.append(body) }
            case .chain(let links): open += links.map(\.body)
            case .predictive(let predictive): open += [predictive.floor, predictive.fallback]
            case .thresholds, .target, .buffer, .fixed: break
            }
        }
        return found
    }

    private func body(named name: String) -> PolicyBody? {
        policies.first { $0.name == name }?.body
    }
}
