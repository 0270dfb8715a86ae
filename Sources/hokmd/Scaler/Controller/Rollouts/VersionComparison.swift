internal import Policy

/// Compares a rollout's new servers with its old ones, by their errors and response times.
///
/// It is not part of the shared state: a scaler that takes over observes the present step again.
struct VersionComparison: Sendable {
    private var window: [(new: TrafficSample, old: TrafficSample)] = []
    /// For how long the new version has been worse. It decreases half as fast as it increases, so
    /// a fault that comes and goes adds up.
    private(set) var worseFor = Duration.zero
    /// How the new version was worse last.
    private(set) var finding = ""
    /// For how long all new servers have reported in this step, and how many requests.
    private(set) var observed = Duration.zero
    private(set) var requests = 0.0

    /// As many seconds as the servers' response times cover.
    private static let samplesMax = 10

    var new: TrafficSample { window.reduce(TrafficSample()) { $0 + $1.new } }
    var old: TrafficSample { window.reduce(TrafficSample()) { $0 + $1.old } }

    /// - Parameter observed: the time that the samples cover; zero if a new server did not report.
    mutating func add(new: [TrafficSample], old: [TrafficSample], observed: Duration) {
        let new = new.reduce(TrafficSample(), +)
        let old = old.reduce(TrafficSample(), +)
        window = window.suffix(Self.samplesMax - 1) + [(new, old)]
        self.observed += observed
        requests += new.requests
    }

    mutating func beginStep() {
        observed = .zero
        requests = 0
    }

    /// Called once for each pair of samples.
    mutating func evaluate(
        baseline: TrafficSample, by tolerance: RolloutPolicy.Tolerance, interval: Duration
    ) {
        guard let found = regression(baseline, tolerance) else {
            worseFor = max(worseFor - interval / 2, .zero)
            return
        }
        worseFor += interval
        finding = found
    }

    /// A room waits for the server that holds its copy, so a slow new server also slows the old
    /// ones down. Both sets are therefore compared with the time before the rollout too.
    private func regression(
        _ baseline: TrafficSample, _ tolerance: RolloutPolicy.Tolerance
    ) -> String? {
        let new = new
        let old = old
        if let text = new.regression(from: old, by: tolerance) {
            return "the new servers \(text) on the old ones"
        }
        let before = baseline.errorRate == nil ? .flawless : baseline
        for (name, sample) in [("new", new), ("old", old)] {
            guard let text = sample.regression(from: before, by: tolerance) else { continue }
            return "the \(name) servers \(text) before the rollout"
        }
        return nil
    }
}
