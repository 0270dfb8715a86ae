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

    /// Reads a record and makes its decision again with `replayed(by:)`.
    ///
    /// - Returns: `nil` if the JSON is not a record of a decision with this policy.
    package init?(json: JSONValue, policy: ScalingPolicy) {
        guard let time = json["time"]?.string.flatMap({ Moment(record: $0) }),
            let metrics = json["figures"].flatMap({ ClusterMetrics(json: $0) }),
            let state = json["state"].flatMap({ EngineState(json: $0) }),
            let links = json["links"]?.array
        else { return nil }
        var forecast: Forecast?
        if let value = json["forecast"] {
            guard let read = Forecast(json: value) else { return nil }
            forecast = read
        }
        let input = DecisionInput(
            time: time, metrics: metrics, links: links.compactMap(\.string), forecast: forecast,
            state: state)
        let empty = DecisionOutcome(current: 0, target: 0, acts: false)
        guard let (decision, _) = Decision(input: input, outcome: empty).replayed(by: policy) else {
            return nil
        }
        self = decision
    }
}

extension Proposal {
    fileprivate var json: JSONValue {
        .fields([
            ("wish", .whole(desired)), ("value", value.map(JSONValue.double)),
            ("bound", bound.map(JSONValue.double)), ("why", .string(text ?? load ?? "no change")),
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

    fileprivate init?(json: JSONValue) {
        guard let level = json["level"]?.double, let demandOut = json["demandOut"]?.double,
            let demandIn = json["demandIn"]?.double, let error = json["error"]?.double,
            let modelOut = json["modelOut"]?.string.flatMap(ForecastModel.init),
            let modelIn = json["modelIn"]?.string.flatMap(ForecastModel.init)
        else { return nil }
        self.init(
            level: level, demandOut: demandOut, demandIn: demandIn, modelOut: modelOut,
            modelIn: modelIn, error: error,
            unusableReason: json["silence"]?.string.flatMap(UnusableReason.init))
    }
}

extension ClusterMetrics {
    fileprivate var json: JSONValue {
        var members: [(String, JSONValue?)] = [
            ("ready", .whole(ready)), ("starting", .whole(starting)),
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

    fileprivate init?(json: JSONValue) {
        guard let ready = json["ready"]?.int, let starting = json["starting"]?.int,
            (0...PolicyLimits.instancesMax).contains(ready),
            (0...PolicyLimits.instancesMax).contains(starting)
        else { return nil }
        self.init(
            ready: ready, starting: starting,
            startTime: json["startMilliseconds"]?.int.map { .milliseconds($0) })
        if let value = json["external"] {
            guard let external = ExternalServers(json: value) else { return nil }
            self.external = external
        }
        for metric in Metric.allCases {
            guard let value = json[metric.name] else { continue }
            guard let summary = MetricSummary(json: value) else { return nil }
            self[metric] = summary
        }
    }
}

extension ExternalServers {
    fileprivate var json: JSONValue {
        .fields([
            ("count", .whole(count)), ("withinLimits", .whole(withinLimits)),
            ("capacity", .double(capacity)),
        ])
    }

    fileprivate init?(json: JSONValue) {
        guard let count = json["count"]?.int, let withinLimits = json["withinLimits"]?.int,
            let capacity = json["capacity"]?.double,
            (0...PolicyLimits.instancesMax).contains(count),
            (0...count).contains(withinLimits), capacity >= 0, capacity.isFinite
        else { return nil }
        self.init(count: count, withinLimits: withinLimits, capacity: capacity)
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

    fileprivate init?(json: JSONValue) {
        guard let fresh = json["fresh"]?.int, let expected = json["expected"]?.int,
            let sum = json["sum"]?.double, let smallest = json["min"]?.double,
            let largest = json["max"]?.double, let p95 = json["p95"]?.double
        else { return nil }
        self.init(
            fresh: fresh, expected: expected, joining: json["joining"]?.int ?? 0, sum: sum,
            smallest: smallest, largest: largest, p95: p95)
    }
}

extension Moment {
    /// Parses a time as written by `text`, with or without milliseconds.
    init?(record text: String) {
        let parts = text.split(separator: ".", omittingEmptySubsequences: false)
        guard parts.count == 2 else {
            self.init(text: text)
            return
        }
        guard let whole = Moment(text: parts[0]), parts[1].utf8.count == 4,
            parts[1].hasSuffix("Z"), let rest = Int64(parts[1].dropLast()), rest >= 0
        else { return nil }
        self.init(milliseconds: whole.milliseconds + rest)
    }
}

extension JSONValue {
    /// Creates an object without the members whose value is `nil`.
    static func fields(_ members: [(String, JSONValue?)]) -> JSONValue {
        .object(members.compactMap { key, value in value.map { Member(key, $0) } })
    }

    package static func whole(_ value: Int) -> JSONValue { .int(Int64(value)) }
}
