import YAML

extension PolicyDecoder {
    /// - Parameter readyWithin: the default of that key.
    func guards(_ node: YAMLNode?, readyWithin: Duration) throws(YAMLError) -> Guards {
        _ = try node?.mapping(allowedKeys: [
            "collapse", "flap", "missingMetrics", "failedAction", "badRelease",
        ])
        var guards = Guards(
            collapse: nil, flap: nil,
            missing: Guards.Missing(staleAfter: .seconds(30), quorum: 0.6),
            failed: Guards.Failed(
                readyWithin: readyWithin, backoffFirst: .seconds(60), backoffMax: .seconds(900)),
            release: nil)
        if let node = node?["collapse"] { guards.collapse = try collapse(node) }
        if let node = node?["flap"] { guards.flap = try flap(node) }
        if let node = node?["missingMetrics"] { guards.missing = try missing(node) }
        if let node = node?["failedAction"] { guards.failed = try failed(node, readyWithin) }
        if let node = node?["badRelease"] { guards.release = try release(node) }
        return guards
    }

    private func release(_ node: YAMLNode) throws(YAMLError) -> Guards.Release {
        _ = try node.mapping(allowedKeys: ["watch", "errors", "then"])
        if let then = node["then"], try then.string() != "rollback" {
            throw then.expected("rollback, the only reaction to a bad release,")
        }
        return Guards.Release(
            watch: try node["watch"]?.span(min: .seconds(1)) ?? .seconds(600),
            errorsMax: try node["errors"]?.share(in: 0.01...1) ?? 0.05)
    }

    private func collapse(_ node: YAMLNode) throws(YAMLError) -> Guards.Collapse {
        _ = try node.mapping(allowedKeys: ["drop", "within", "freezeScaleIn"])
        let collapse = Guards.Collapse(
            drop: try node.required("drop").share(in: 0.01...1),
            within: try node.required("within").span(min: .seconds(1)),
            freezeScaleIn: try node.required("freezeScaleIn").span())
        guard collapse.within <= .seconds(86_400) else {
            throw YAMLError(at: node.mark, "within must be at most one day")
        }
        return collapse
    }

    private func flap(_ node: YAMLNode) throws(YAMLError) -> Guards.Flap {
        _ = try node.mapping(allowedKeys: ["budget", "per", "then"])
        return Guards.Flap(
            budget: try node.required("budget").int(in: 1...1000),
            per: try node.required("per").span(min: .seconds(1)),
            reaction: try node["then"]?.choice() ?? .widen)
    }

    private func missing(_ node: YAMLNode) throws(YAMLError) -> Guards.Missing {
        _ = try node.mapping(allowedKeys: ["staleAfter", "quorum", "then"])
        if let then = node["then"], try then.string() != "holdIn" {
            throw then.expected("holdIn, the only reaction to missing metrics,")
        }
        return Guards.Missing(
            staleAfter: try node["staleAfter"]?.span(min: .seconds(1)) ?? .seconds(30),
            quorum: try node["quorum"]?.share(in: 0.01...1) ?? 0.6)
    }

    private func failed(_ node: YAMLNode, _ readyWithin: Duration) throws(YAMLError)
        -> Guards.Failed
    {
        _ = try node.mapping(allowedKeys: ["readyWithin", "then", "backoff"])
        if let then = node["then"], try then.string() != "rollback" {
            throw then.expected("rollback, the only reaction to a failed launch,")
        }
        var failed = Guards.Failed(
            readyWithin: try node["readyWithin"]?.span(min: .seconds(1)) ?? readyWithin,
            backoffFirst: .seconds(60), backoffMax: .seconds(900))
        if let backoff = node["backoff"] {
            let ends = try backoff.string().split(separator: ".", omittingEmptySubsequences: false)
            guard ends.count == 3, ends[1].isEmpty,
                let first = Duration(text: ends[0]), let last = Duration(text: ends[2]),
                first > .zero, first <= last, last <= PolicyLimits.durationMax
            else { throw backoff.expected("two times with .. between, such as 1m..15m,") }
            (failed.backoffFirst, failed.backoffMax) = (first, last)
        }
        return failed
    }
}
