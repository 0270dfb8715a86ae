internal import Core
internal import Gossip
internal import Link
internal import Simulation

/// Gives one server random roles while the faults last. This covers every order in which the
/// scaler's orders of a rollout can arrive.
struct RoleChanges {
    private(set) var nextDeadline = Instant.origin

    private static let roles: [ServerRole] = [
        .active, .active, .active, .standby, .standby, .canary(percent: 0), .canary(percent: 50),
    ]

    /// The next role, if one is due. The last one is `active`.
    mutating func next(now: Instant, isLast: Bool, using generator: inout Randomness) -> ServerRole?
    {
        guard nextDeadline <= now else { return nil }
        nextDeadline =
            isLast ? .never : now.advanced(by: .milliseconds(generator.pick(50...10_000)))
        return isLast ? .active : Self.roles.randomElement(using: &generator)
    }
}
