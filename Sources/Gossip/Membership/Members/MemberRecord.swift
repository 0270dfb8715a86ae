package import Core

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
