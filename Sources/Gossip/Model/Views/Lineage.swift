public import Core

/// Relates the lineage of a recovered cluster to the one before (docs/decisions/membership.md#recovery).
///
/// A recovery adds a small random step to the lineage. So a node can tell from two numbers which of
/// two clusters must yield, without further stored state.
public enum Lineage {
    /// Two steps are always more than one. The step is random, so that two parts of a cluster that
    /// were recovered apart differ too.
    private static let steps: Range<UInt64> = (1 << 20)..<(1 << 21)
    /// At least 128 recoveries. Two random lineages are this close with a probability of 2^-35.
    private static let distanceMax: UInt64 = 1 << 28

    public static func next(
        after lineage: UInt64, using generator: inout some RandomNumberGenerator
    )
        -> UInt64
    {
        lineage &+ .random(in: steps, using: &generator)
    }

    /// Whether the cluster of `lineage` has replaced the cluster of `former` in a recovery.
    public static func supersedes(_ lineage: UInt64, _ former: UInt64) -> Bool {
        former >= GossipLimits.lineageMin && lineage > former && lineage - former <= distanceMax
    }
}

extension View {
    /// Whether a server or replica of this view is across a recovery from it. The survivors install the
    /// recovered view one after the other, and stay one cluster meanwhile.
    public func listsSurvivor(_ id: NodeID, instance: UInt64, lineage other: UInt64) -> Bool {
        (Lineage.supersedes(lineage, other) || Lineage.supersedes(other, lineage))
            && (server(id)?.instance == instance
                || store?.replicas.contains { $0.node == id && $0.instance == instance } == true)
    }
}

extension Lineage {
    /// Whether both belong to one cluster, also across recoveries.
    package static func areRelated(_ one: UInt64, _ other: UInt64) -> Bool {
        one == other || supersedes(one, other) || supersedes(other, one)
    }
}
