package import JSON

/// The members of the cluster as gossip knows them. The JSON format is part of the documented
/// protocol.
package struct MembersReport: AdminReport {
    package var cluster: String
    /// The node that sent the report.
    package var node: String
    package var hasQuorum: Bool
    package var members: [MemberReport]

    package init(cluster: String, node: String, hasQuorum: Bool, members: [MemberReport]) {
        self.cluster = cluster
        self.node = node
        self.hasQuorum = hasQuorum
        self.members = members
    }

    package func write(to writer: inout JSONWriter) {
        writer.beginObject()
        writer.member("cluster", cluster)
        writer.member("self", node)
        writer.member("quorum", flag: hasQuorum)
        writer.member("members", reports: members)
        writer.endObject()
    }
}
