public import Core

/// The record of one node in the membership table.
public struct Member: Equatable, Sendable {
    public let id: NodeID
    /// At most `GossipLimits.nameBytesMax` bytes, unique in the cluster.
    public var name: String
    /// The address on which the member's gossip listens (UDP and TCP).
    public var address: Address
    public var incarnation: Incarnation
    public var status: MemberStatus
    /// The properties that the member announces itself.
    public var metadata: Metadata

    public init(
        name: String, address: Address, incarnation: Incarnation,
        status: MemberStatus = .alive, metadata: Metadata = Metadata()
    ) {
        self.id = NodeID(name: name)
        self.name = name
        self.address = address
        self.incarnation = incarnation
        self.status = status
        self.metadata = metadata
    }
}

/// The status of a member as one node sees it. The order gives the precedence: of two rumors about
/// the same incarnation, the greater one wins.
public enum MemberStatus: UInt8, Sendable, Comparable, CaseIterable {
    case alive = 0
    /// The member missed probes. It has a limited time to refute the suspicion.
    case suspect = 1
    /// The member did not refute the suspicion in time. Only a newer message of its own makes it
    /// alive again.
    case failed = 2
    /// The member announced that it leaves. It never becomes failed after that.
    case left = 3

    /// Whether the member counts as part of the running cluster.
    public var isPresent: Bool { self <= .suspect }

    public static func < (one: MemberStatus, other: MemberStatus) -> Bool {
        one.rawValue < other.rawValue
    }
}

/// The fields that the scaler reads of a member, in a snapshot or directly from gossip.
package protocol MemberRecord {
    var id: NodeID { get }
    var name: String { get }
    var status: MemberStatus { get }
    var incarnation: Incarnation { get }
    var address: Address { get }
    var metadata: Metadata { get }
}

extension ClusterMember: MemberRecord {}
extension Member: MemberRecord {}
