package import JSON

/// The JSON record of a decision. The audit log stores it, and the decision can be reproduced from
/// it.
extension Decision {
    package var json: JSONValue {
        .fields([
            ("time", .string(time.text)), ("current", .whole(current)), ("target", .whole(target)),
            ("acts", .bool(outcome.acts)), ("line", .string(line)),
            ("proposals", .array(outcome.proposals.map(\.json))),
            ("rules", .array(outcome.rules.map(\.json))),
            ("limits", .array(outcome.limits.map(\.json))),
            ("alerts", .array(outcome.alerts.map { .string($0.rawValue) })),
            ("links", .array(input.links.map(JSONValue.string))),
            ("forecast", input.forecast?.json), ("figures", input.metrics.json),
            ("state", input.state.json),
        ])
    }
}

extension Proposal {
    fileprivate var json: JSONValue {
        .fields([
            ("wish", .whole(desired)), ("value", value.map(JSONValue.double)),
            ("bound", bound.map(JSONValue.double)),
            ("why", .string(text ?? load(of: .server) ?? "no change")),
        ])
    }
}

extension RuleState {
    fileprivate var json: JSONValue {
        .fields([
            ("name", .string(name)), ("left", left.map(JSONValue.double)),
            ("right", right.map(JSONValue.double)), ("since", since.map { .string($0.text) }),
            ("wants", wants.map(JSONValue.whole)),
        ])
    }
}

extension Limitation {
    fileprivate var json: JSONValue {
        .fields([
            ("step", .string(step.rawValue)), ("from", .whole(from)), ("to", .whole(to)),
            ("until", until.map { .string($0.text) }),
        ])
    }
}

extension Forecast {
    fileprivate var json: JSONValue {
        .fields([
            ("level", .double(level)), ("demandOut", .double(demandOut)),
            ("demandIn", .double(demandIn)), ("modelOut", .string(modelOut.rawValue)),
            ("modelIn", .string(modelIn.rawValue)), ("error", .double(error)),
            ("silence", unusableReason.map { .string($0.rawValue) }),
        ])
    }
}

extension ClusterMetrics {
    fileprivate var json: JSONValue {
        var members: [(String, JSONValue?)] = [
            ("ready", .whole(ready)), ("starting", .whole(starting)),
            ("serverLimit", serverLimit.map(JSONValue.double)),
            ("startMilliseconds", startTime.map { .int($0.wholeMilliseconds) }),
        ]
        if external != ExternalServers.none { members.append(("external", external.json)) }
        for metric in Metric.allCases {
            let summary = self[metric]
            guard summary != .missing else { continue }
            members.append((metric.name, summary.json))
        }
        return .fields(members)
    }
}

extension ExternalServers {
    fileprivate var json: JSONValue {
        .fields([
            ("count", .whole(count)), ("withinLimits", .whole(withinLimits)),
            ("room", room.map(JSONValue.whole)),
            ("capacity", .double(capacity)),
        ])
    }
}

extension MetricSummary {
    fileprivate var json: JSONValue {
        var members: [(String, JSONValue?)] = [
            ("fresh", .whole(fresh)), ("expected", .whole(expected)), ("sum", .double(sum)),
            ("min", .double(smallest)), ("max", .double(largest)), ("p95", .double(p95)),
        ]
        if joining > 0 { members.append(("joining", .whole(joining))) }
        return .fields(members)
    }
}

extension JSONValue {
    /// Creates an object without the members whose value is `nil`.
    package static func fields(_ members: [(String, JSONValue?)]) -> JSONValue {
        .object(members.compactMap { key, value in value.map { Member(key, $0) } })
    }

    package static func whole(_ value: Int) -> JSONValue { .int(Int64(value)) }
}
