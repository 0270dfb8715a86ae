internal import Core
internal import Policy
internal import Provisioners

/// The requests that a set of servers handled in some seconds, and how well.
struct TrafficSample: Equatable, Sendable {
    var requests = 0.0
    var errors = 0.0
    /// The sum of each server's 99th percentile times its requests, so that idle servers do not
    /// improve the mean.
    var weightedSeconds = 0.0

    /// A single request shows nothing about a version.
    private static let requestsMin = 2.0

    /// Nil if there are too few requests. Paused rooms cause errors without any request.
    var errorRate: Double? {
        let total = max(requests, errors)
        return total < Self.requestsMin ? nil : errors / total
    }

    var responseSeconds: Double? { requests < Self.requestsMin ? nil : weightedSeconds / requests }

    static func + (left: Self, right: Self) -> Self {
        TrafficSample(
            requests: left.requests + right.requests, errors: left.errors + right.errors,
            weightedSeconds: left.weightedSeconds + right.weightedSeconds)
    }

    /// Describes how this sample is worse than the reference; nil if it is not, or if one of them
    /// has too few requests.
    func regression(from reference: Self, by tolerance: RolloutPolicy.Tolerance) -> String? {
        func whole(_ value: Double) -> Int { Int(value < 1e9 ? value.rounded() : 1e9) }
        if let rate = errorRate, let usual = reference.errorRate,
            rate > max(tolerance.errors, tolerance.factor * usual)
        {
            return "fail \(whole(rate * 1_000)) of 1000 requests, against \(whole(usual * 1_000))"
        }
        if let time = responseSeconds, let usual = reference.responseSeconds,
            time > max(tolerance.responseTime.inSeconds, tolerance.factor * usual)
        {
            return "respond in \(whole(time * 1_000)) ms, against \(whole(usual * 1_000)) ms"
        }
        return nil
    }

    /// Traffic without errors or delay.
    static let flawless = TrafficSample(requests: requestsMin)
}

extension TrafficSample {
    /// One server's traffic in an interval, by its latest report; nil if that report is too old.
    init?(
        of server: InstanceID, _ collector: MetricCollector, notBefore oldest: Moment,
        _ interval: Duration
    ) {
        func value(_ metric: Metric) -> Double? {
            collector.value(metric, of: server.name, notBefore: oldest)
        }
        guard let rate = value(.requests) else { return nil }
        let seconds = interval.inSeconds
        self.init(
            requests: rate * seconds, errors: (value(.errors) ?? 0) * seconds,
            weightedSeconds: (value(.responseTime) ?? 0) * rate * seconds)
    }
}
