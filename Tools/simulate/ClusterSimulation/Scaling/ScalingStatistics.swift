/// Counts of what the scalers did in a run.
package struct ScalingStatistics: Sendable {
    package let launches: Int
    package let drains: Int
    package let terminations: Int
    /// Drains because fewer servers were needed.
    package let spared: Int
    package let instances: Int
}
