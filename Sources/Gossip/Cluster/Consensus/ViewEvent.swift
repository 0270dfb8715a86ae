public import Core

/// An input of `ViewMachine`.
public enum ViewEvent: Equatable, Sendable {
    /// The first of all events.
    case start
    /// The time `ViewMachine.nextDeadline` is reached.
    case tick
    /// Gossip has a new record of a member, possibly of this node itself. `receivedAt` is when gossip
    /// last received something from the member directly.
    case member(Member, receivedAt: Instant?)
    /// This node received something from the member by another way than gossip, for example a frame
    /// over a link.
    case confirmAlive(NodeID)
    /// The member's machine refused this node's connection to the gossip port, so the process of
    /// the member's current instance has ended.
    case refused(NodeID)
    /// Gossip has removed the member from its table.
    case forgotten(NodeID)
    /// An operator declared that the member's current instance is gone (`hokmd forget NODE`).
    case dismiss(NodeID)
    /// These servers were launched by a scaler and have ended: their provisioner does not list them
    /// any more.
    case ended(Set<NodeID>)
    /// An operator declared that these voters are lost for good (`hokmd recover`). The effect
    /// `recovery` has the result.
    case recover(lost: Set<NodeID>)
    /// This node's store, as the primary, requests these replicas for the next view.
    case replicas(ReplicaRequest)
    /// This node's scaler requests these cordons for the next view. It repeats the request itself.
    case cordon(CordonRequest)
    /// This node requests this configuration for the next view. It repeats the request itself.
    case configure(ConfigurationRequest)
    case message(ViewMessage, from: NodeID)
    /// The addresses of the nodes that this node is configured to join. `areAll` is false while
    /// some names are being looked up for the first time.
    case seeds([Address], areAll: Bool = true)
    /// The node `at` has a view of this number, or can be expected to have it.
    case newer(UInt64, at: NodeID)
    /// The record with this token, and all records before it, are on disk.
    case persisted(token: UInt64)
    /// A record could not be written to disk. The node does not vote again until it restarts.
    case persistFailed
}
