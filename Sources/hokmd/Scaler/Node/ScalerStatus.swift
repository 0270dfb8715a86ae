package import Link

/// The status of a scaler, for the dashboard and `hokmd status`.
package struct ScalerStatus: Sendable {
    package var report: ScalerReport
    package var policy: PolicyStatus
    package var provisioner: String
    package var isDryRun: Bool
    /// Why the scaler's state can't be written to its directory; nil if it can, or if there is no
    /// directory.
    package var storeFault: String?
    package var override: PolicyOverride?
    /// Nil unless this scaler is the active one.
    package var figures: ClusterFigures?
}
