import Monitoring
import Scaler

/// The metrics of a scaler's rollouts.
enum RolloutMetrics {
    /// The gauges of a standby scaler are 0, so that a sum over all nodes is the cluster's value.
    static func families(of report: ScalerReport) -> [MetricFamily] {
        let latest = report.isActing ? report.rollout : nil
        let running = latest?.isActive == true ? latest : nil
        func bySide(_ name: String, _ help: String, _ value: (RolloutSide) -> Int) -> MetricFamily {
            let sides = [("old", running?.old), ("new", running?.new)]
            return MetricFamily(
                name, .gauge, help, by: "side", sides.map { ($0, Double($1.map(value) ?? 0)) })
        }
        return [
            MetricFamily(
                "hokmd_rollout_phase", .gauge, "1 for the phase of the latest rollout.",
                by: "phase",
                Rollout.Phase.allCases.map { ($0.rawValue, latest?.phase == $0 ? 1 : 0) }),
            MetricFamily(
                "hokmd_rollout_paused", .gauge, "Whether a rollout is paused.",
                running?.isPaused == true ? 1 : 0),
            MetricFamily(
                "hokmd_rollout_share_ratio", .gauge,
                "The share of new rooms that a canary or a green set gets.", running?.share ?? 0),
            bySide(
                "hokmd_rollout_servers", "Ready servers of each version in a rollout.", \.servers),
            bySide("hokmd_rollout_rooms", "Rooms on each version in a rollout.", \.rooms),
        ]
    }
}
