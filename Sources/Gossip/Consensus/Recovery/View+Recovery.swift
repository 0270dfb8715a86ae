internal import Core

extension View {
    /// Whether a server of this view is across a recovery from it. The survivors install the
    /// recovered view one after the other, and stay one cluster meanwhile.
    func listsSurvivor(_ id: NodeID, instance: UInt64, lineage other: UInt64) -> Bool {
        (Lineage.supersedes(lineage, other) || Lineage.supersedes(other, lineage))
            && server(id)?.instance == instance
    }
}
