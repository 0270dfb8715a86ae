internal import Core
internal import Gossip
internal import Link

/// Decides over how many views this server wants a join, a drain or a new role to be spread (`WeightRamp`).
///
/// To move a room costs about as much CPU time as the room uses in four seconds. So the work of a step is
/// proportional to the present usage, and the server does it with the rest of its limit.
struct RampPace {
    /// The value for `Metadata.rampSteps`. It is a power of two, since each change is gossiped to all nodes.
    var steps: UInt8 { isHurried ? 0 : need.value }
    /// The usage of single seconds varies, so the highest recent need counts.
    private var need = RecentPeak<UInt8>(1, memory: .seconds(5))
    private var isHurried = false

    /// With so many steps at a usage of one half, the spare CPU does the work of a step in about 100 ms.
    private static let stepsAtHalfUsage = 16

    /// Call this with each load report.
    ///
    /// - Parameter cpuPermille: the usage in thousandths of the server's limit.
    mutating func update(
        cpuPermille: Int, load: NodeReport.Load, settings: RoomSettings, now: Instant
    ) {
        let byUsage = Self.stepsAtHalfUsage * cpuPermille / max(1_000 - cpuPermille, 1)
        let wanted = min(byUsage, Int(GossipLimits.rampStepsMax))
        var needed: UInt8 = 1
        while needed < wanted, 2 * Int(needed) * settings.stepRoomsMin <= load.rooms { needed *= 2 }
        need.record(needed, now: now)
    }

    /// Gives up the steps for good, because the server must stop soon.
    mutating func hurry() { isHurried = true }
}
