/// A number that is calculated from metrics. This is the complete grammar of expressions in
/// policies:
///
///     condition  = sum ( ">" | "<" | ">=" | "<=" ) sum
///     sum        = product { ( "+" | "-" ) product }
///     product    = factor { ( "*" | "/" ) factor }
///     factor     = "-" factor | "(" sum ")" | number [ unit ] | name | call
///     call       = aggregate "(" metric ")" | ( "max" | "min" ) "(" sum { "," sum } ")"
///     unit       = "%" | "ms" | "s" | "m" | "h" | "d" | "/s" | "/min" | "/h"
///
/// The characters `×`, `÷`, `−`, `≥` and `≤` are accepted too. There are no strings, variables or
/// loops.
package indirect enum Expression: Hashable, Sendable {
    case number(Double)
    /// A percentage such as `20%`. Its value is 0.2, or in a buffer that fraction of the load.
    case share(Double)
    /// A time in seconds.
    case time(Double)
    /// A rate per second.
    case speed(Double)
    case metric(Metric, Aggregate)
    /// The number of active servers, including those that the scaler did not launch.
    case instances
    /// The most players that one server should carry.
    case capacity
    /// The time from launch to readiness, in seconds.
    case startTime
    case negative(Expression)
    case arithmetic(Operator, Expression, Expression)
    case largest([Expression])
    case smallest([Expression])

    package enum Operator: String, Hashable, Sendable {
        case plus = "+"
        case minus = "-"
        case times = "*"
        case over = "/"
    }
}

/// The result of an expression.
package struct Reading: Hashable, Sendable {
    /// The value; `nil` if a metric is missing or the result is undefined.
    package var value: Double?
    /// Whether enough servers have reported the metrics in the expression.
    package var coverage: Coverage

    /// Whether enough servers reported every metric, so that the cluster may shrink on the basis of
    /// this value.
    package var isComplete: Bool { coverage == .complete }
}

extension Expression {
    func reading(in context: EvaluationContext) -> Reading {
        var coverage = Coverage.complete
        let value = evaluate(context, &coverage)
        guard let value, value.isFinite else {
            // The result can also be undefined although all metrics are known, for example 0 / 0.
            return Reading(value: nil, coverage: max(coverage, .awaited))
        }
        return Reading(value: value, coverage: coverage)
    }

    private func evaluate(_ context: EvaluationContext, _ coverage: inout Coverage) -> Double? {
        switch self {
        case .number(let value), .time(let value), .speed(let value): return value
        case .share(let value): return value * context.whole
        case .instances: return context.metrics.serving
        case .capacity: return context.capacity
        case .startTime: return context.startTimeSeconds
        case .metric(let metric, let aggregate):
            let summary = context.metrics[metric]
            coverage.include(context.coverage(of: metric))
            guard metric == .errors, let errors = summary.value(.rate) else {
                return summary.value(aggregate)
            }
            let all = context.metrics[.requests]
            coverage.include(context.coverage(of: .requests))
            guard let requests = all.value(.rate) else { return nil }
            return requests > 0 ? errors / requests : 0
        case .negative(let operand):
            return operand.evaluate(context, &coverage).map { -$0 }
        case .arithmetic(let operation, let left, let right):
            guard let left = left.evaluate(context, &coverage),
                let right = right.evaluate(context, &coverage)
            else { return nil }
            switch operation {
            case .plus: return left + right
            case .minus: return left - right
            case .times: return left * right
            case .over: return left / right
            }
        case .largest(let operands):
            return operands.fold(context, &coverage) { max($0, $1) }
        case .smallest(let operands):
            return operands.fold(context, &coverage) { min($0, $1) }
        }
    }

    /// Whether the expression or a part of it matches the predicate.
    func contains(where predicate: (Expression) -> Bool) -> Bool {
        if predicate(self) { return true }
        switch self {
        case .number, .share, .time, .speed, .metric, .instances, .capacity, .startTime:
            return false
        case .negative(let operand): return operand.contains(where: predicate)
        case .arithmetic(_, let left, let right):
            return left.contains(where: predicate) || right.contains(where: predicate)
        case .largest(let operands), .smallest(let operands):
            return operands.contains { $0.contains(where: predicate) }
        }
    }

    /// The value if the expression uses no metric, as most thresholds do.
    var constant: Double? {
        let hasMetric = contains {
            switch $0 {
            case .metric, .instances, .capacity, .startTime: true
            case .number, .share, .time, .speed, .negative, .arithmetic, .largest, .smallest: false
            }
        }
        guard !hasMetric else { return nil }
        let nothing = EvaluationContext(
            metrics: ClusterMetrics(ready: 0), startTimeSeconds: 0, quorum: 1)
        return reading(in: nothing).value
    }
}

extension [Expression] {
    fileprivate func fold(
        _ context: EvaluationContext, _ coverage: inout Coverage,
        _ pick: (Double, Double) -> Double
    ) -> Double? {
        var result: Double?
        for operand in self {
            let reading = operand.reading(in: context)
            coverage.include(reading.coverage)
            guard let value = reading.value else { return nil }
            result = result.map { pick($0, value) } ?? value
        }
        return result
    }
}

/// The values that expressions are calculated from.
struct EvaluationContext {
    let metrics: ClusterMetrics
    let startTimeSeconds: Double
    let quorum: Double
    var capacity = Capacity.unlearnedPlayers
    /// What percentages refer to. With 1 they are plain fractions.
    var whole = 1.0

    func coverage(of metric: Metric) -> Coverage {
        let coverage = metrics[metric].coverage(quorum)
        // If no server is active, no report is missing.
        return metrics.serving == 0 ? min(coverage, .awaited) : coverage
    }
}
