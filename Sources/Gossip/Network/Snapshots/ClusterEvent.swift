public import Core

/// A change in the cluster. Subscribers receive it together with the new snapshot.
public enum ClusterEvent: Sendable, Equatable {
    /// A member appeared (`was` nil), or its status, incarnation, address or metadata changed.
    case member(ClusterMember, was: MemberStatus?)
    /// A member that left or failed long ago was removed.
    case forgotten(NodeID)
    case installed(View)
    case majority(Bool)
    case isolated(Bool)
    /// A broadcast of another node. Each one is delivered once, in no particular order.
    case announcement([UInt8], from: NodeID)
}
