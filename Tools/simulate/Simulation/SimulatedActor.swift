package import Core
package import Gossip
package import Keys

/// A state machine that runs on a simulated node beside gossip and views, for example a room server
/// or a gateway.
///
/// It works like the product's state machines: `handle` takes an event and returns effects, and the
/// simulator sends `wake` at `nextDeadline`. A restarted node gets new actors, so data that must
/// survive a crash is stored outside of them.
package protocol SimulatedActor: Sendable {
    /// In the time of the node's own clock.
    var nextDeadline: Instant { get }
    /// Whether the actor holds nothing that would be lost with the node. A draining node waits
    /// until this is true.
    var isEmpty: Bool { get }
    /// Whether the actor has done its part of a clean stop, which the input `stop` begins.
    var hasStopped: Bool { get }
    /// Describes what the actor holds, for the trace.
    var holdings: String { get }

    mutating func handle(
        _ input: ActorInput, now: Instant, using generator: inout Randomness
    ) -> [ActorEffect]
}

extension SimulatedActor {
    package var isEmpty: Bool { true }
    package var hasStopped: Bool { true }
    package var holdings: String { "" }
}

/// A connection between two nodes. Frames arrive complete and in order until the connection closes.
/// Frames that are in transit then are lost.
package struct WorldLinkID: Hashable, Sendable {
    package let number: Int

    package init(number: Int) { self.number = number }

    package func _rawHashValue(seed: Int) -> Int { UInt64(number).plainHash(seed: seed) }
}

/// An event that an actor receives.
package enum ActorInput: Equatable, Sendable {
    case start(own: Member)
    case wake
    /// The node stops cleanly. It leaves the cluster when all its actors have stopped.
    case stop
    /// An operator or a provisioner has confirmed that these nodes have ended.
    case ended(Set<NodeID>)
    /// A view is in force.
    case view(View)
    /// Gossip has a new record of a member, possibly of this node itself.
    case member(Member)
    case keyring(Keyring)
    /// Gossip has the list of members of another node.
    case joined
    /// Whether the node sees a majority of the voters, and whether it considers itself isolated.
    /// Only sent if the world has a controller.
    case reachability(seesMajority: Bool, isIsolated: Bool)
    /// A direct message of gossip from the actor of another node.
    case direct([UInt8], from: NodeID)
    case opened(WorldLinkID, with: NodeID, isDialled: Bool)
    case openFailed(NodeID, isRefused: Bool)
    case frame(WorldLinkID, [UInt8])
    case closed(WorldLinkID)
    /// An event on a connection from outside the cluster.
    case socket(SocketID, SocketInput)
}

/// An action that an actor requests from the simulator.
package enum ActorEffect: Equatable, Sendable {
    /// The answer is `opened` or `openFailed`.
    case open(NodeID)
    case send(WorldLinkID, [UInt8])
    /// Closes the link. This side receives no `closed`, the other side does.
    case close(WorldLinkID)
    /// The node is ready to get rooms (`World.actorsReportReady`).
    case ready
    /// The server announces the state and the weight of its role.
    case announce(Metadata.State, capacity: UInt32)
    /// The server announces `Metadata.rampSteps`.
    case rampSteps(UInt8)
    /// The node can't link to these servers.
    case report([BrokenLink])
    /// Something was received from the node over a link.
    case confirmAlive(NodeID)
    /// Gossip must probe the node now (`World.actorsRequestProbes`).
    case probe(NodeID)
    /// The node `at` has a newer view.
    case newerView(UInt64, at: NodeID)
    /// Broadcasts the order that this instance of a node must give away its rooms and leave.
    case orderDrain(NodeID, instance: UInt64)
    /// These servers were launched by a scaler and have ended.
    case reportEnded(Set<NodeID>)
    /// The store's primary requests these replicas for the next view.
    case requestReplicas(ReplicaRequest)
    case requestCordons(CordonRequest)
    case requestConfiguration(ConfigurationRequest)
    /// The node announces `Metadata.configurationRevision`.
    case configurationRevision(UInt64)
    case direct([UInt8], to: NodeID)
    case sendOutside(SocketID, [UInt8])
    case closeOutside(SocketID, code: UInt16)
}
