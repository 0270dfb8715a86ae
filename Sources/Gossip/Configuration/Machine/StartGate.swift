internal import Core

/// Decides when a node that has just started may serve.
///
/// The node always waits until it has a whole configuration. Beyond that it waits for a limited time, so that it
/// does not begin with values that would need another restart at once.
struct StartGate: Sendable {
    private(set) var isOpen = false
    private let began: Instant
    /// Since when a change of this node could come into force.
    private var unhinderedSince: Instant?

    /// The time in which the node usually learns whether its stored copy is outdated.
    private static let confirmationMax = Duration.seconds(2)
    /// The time in which a quorum usually stores an edit.
    private static let editMax = Duration.seconds(3)

    init(now: Instant) { began = now }

    /// - Parameters:
    ///   - isCurrent: whether no member has a later version.
    ///   - isEditing: whether the files have a valid edit that is not in force yet.
    mutating func update(
        isWhole: Bool, isCurrent: Bool, isEditing: Bool, obstacle: ConfigurationProblem.Obstacle?,
        now: Instant
    ) {
        let hasQuorum = obstacle != .noQuorum
        unhinderedSince = hasQuorum ? unhinderedSince ?? now : nil
        let isConfirmed = isCurrent && hasQuorum || began + Self.confirmationMax <= now
        // Without a quorum the node could serve no player, so it loses nothing by waiting.
        let hasWaited = unhinderedSince.map { obstacle != nil || $0 + Self.editMax <= now } ?? false
        if isWhole, isConfirmed, !isEditing || hasWaited { isOpen = true }
    }
}
