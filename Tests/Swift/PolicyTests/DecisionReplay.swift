import Core
import JSON

@testable import Policy

/// Shows that the record of a decision contains its complete input.
extension Decision {
    /// Makes the decision again from its recorded input.
    ///
    /// - Returns: `nil` if the policy has different rules from the one that made the decision.
    func replayed(by policy: ScalingPolicy) -> (decision: Decision, state: EngineState)? {
        let plan = Plan(policy)
        guard input.state.timers.count == plan.rules.count else { return nil }
        let (outcome, state) = PolicyEvaluator.evaluate(
            plan, input, Outlook(plan, at: input.time))
        return (Decision(input: input, outcome: outcome), state)
    }

    /// Reads a record and makes its decision again with `replayed(by:)`.
    ///
    /// - Returns: `nil` if the JSON is not a record of a decision with this policy.
    init?(json: JSONValue, policy: ScalingPolicy) {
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

extension Forecast {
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
    fileprivate init?(json: JSONValue) {
        guard let ready = json["ready"]?.int, let starting = json["starting"]?.int,
            (0...PolicyLimits.instancesMax).contains(ready),
            (0...PolicyLimits.instancesMax).contains(starting)
        else { return nil }
        self.init(
            ready: ready, starting: starting,
            startTime: json["startMilliseconds"]?.int.map { .milliseconds($0) })
        serverLimit = json["serverLimit"]?.double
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
