internal import Core
internal import Gossip
internal import Link
internal import Simulation

/// The part of a simulated node that stores rooms, and links to the servers for that.
protocol DiskActor: AnyObject {
    var nextDeadline: Instant { get }
    var hasStopped: Bool { get }

    func wake(now: Instant)
    func update(_ member: Gossip.Member, now: Instant)
    func install(_ view: View, now: Instant)
    func recordEnd(of nodes: Set<NodeID>, now: Instant)
    func linkUp(_ link: LinkID, to server: ServerInstance, now: Instant)
    func linkDown(_ link: LinkID, now: Instant)
    /// Call this when the node's server has parked its rooms.
    func beginStop(now: Instant)
    /// Carries out all effects, and adds those that concern gossip to `effects`.
    ///
    /// - Returns: whether there were any.
    func performEffects(
        into effects: inout [ActorEffect], now: Instant, using generator: inout Randomness
    ) -> Bool
}
