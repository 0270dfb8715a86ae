internal import Calls

/// The answer to `/v1/rollout`.
package struct RolloutReport: CallAnswer, Codable {
    /// The metrics of the old or the new version.
    package struct Side: Codable, Equatable, Sendable {
        package var servers: Int
        package var starting: Int
        package var rooms: Int
        /// Within the last ten seconds.
        package var requests: Int
        package var errors: Int
        package var responseSeconds: Double?
        package var crashes: Int
    }

    package struct Progress: Codable, Sendable {
        package var id: Int
        package var version: String
        /// The version before; nil for the default one.
        package var from: String?
        package var strategy: String
        package var phase: String
        package var active: Bool
        package var paused: Bool
        package var text: String
        /// Why the rollout failed.
        package var reason: String?
        package var failed: Bool
        package var by: String?
        package var startedAt: String
        /// When the phase began.
        package var since: String
        package var step: Int
        package var steps: Int
        /// The share of new rooms that go to the new version.
        package var share: Double?
        package var new: Side
        package var old: Side
        /// Servers that the scaler did not launch, and so does not replace.
        package var unmanaged: [String]
    }

    /// The version that new servers get; nil for the default one.
    package var version: String?
    package var strategy: String
    /// The running rollout, or else the last one.
    package var rollout: Progress?
}
