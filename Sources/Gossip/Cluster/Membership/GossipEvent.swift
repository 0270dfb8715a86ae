public import Core
public import Keys

/// An event that `SWIM` reports to its owner.
public enum GossipEvent: Equatable, Sendable {
    /// A member appeared (`was` is nil) or changed its status, incarnation, address or metadata.
    /// The case is indirect because it would make every event as large as itself.
    indirect case member(Member, was: MemberStatus?)
    /// The member's machine refused this node's connection, so the process of the member's current
    /// instance has ended.
    case refused(NodeID)
    /// A member that left or failed long ago was removed from the table.
    case forgotten(NodeID)
    /// This node has exchanged tables with another member for the first time.
    case joined
    /// True: this node receives no answers from other members, so it must not accept new players or
    /// rooms. False: it receives answers again.
    case isolated(Bool)
    case announcement([UInt8], from: NodeID)
    /// A direct message. The sender is authenticated, but the message may arrive more than once.
    case message([UInt8], from: NodeID)
    /// It is time to contact the seeds. The owner must resolve their names again and call `meet`.
    case seedsDue
    /// Every present member has acknowledged that this node leaves, or the time for that is over.
    /// `missing` are the members that have not.
    case leaveDone(missing: [NodeID])
    /// Another live node has the same name at this address. One of the two must stop.
    case nameTaken(by: Address)
    /// The keyring changed, and must be written to the key file.
    case keyring(Keyring)
    case keyOperation(KeyReport)
}
