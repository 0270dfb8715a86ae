import Gossip
import Logging

/// The parts of a running balancer that a handover stops in one process and starts in the other.
struct BalancerParts: Sendable {
    let settings: Settings
    let node: LocalNode
    let gossip: GossipService
    let admin: AdminService
    let supervisor: Supervisor?
    let log: Logger

    /// Waits until the gateway has started.
    func players() async -> PlayersRuntime {
        while true {
            if let players = node.game?.players { return players }
            await HandoverThread.pause()
        }
    }
}
