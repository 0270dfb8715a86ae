package import Core

/// How well a scaler is suited to be the acting one.
public enum ScalerRank: UInt8, Sendable {
    /// The scaler runs dry, or does not have the cluster's policy yet.
    case reserve = 1
    case able = 2
    /// Its provisioner lists servers on its own machine, which no other scaler could end.
    case hasServers = 3

    /// Sorts scalers so that the one which should act is first: by rank, and then by ID.
    ///
    /// While the rank of one scaler is unknown, only the IDs count.
    package static func sorted<Scaler>(
        _ scalers: [Scaler], by key: (Scaler) -> (id: NodeID, rank: ScalerRank?)
    ) -> [Scaler] {
        let isRanked = scalers.allSatisfy { key($0).rank != nil }
        return scalers.sorted { one, other in
            let one = key(one)
            let other = key(other)
            guard isRanked, one.rank != other.rank else { return one.id < other.id }
            return (one.rank?.rawValue ?? 0) > (other.rank?.rawValue ?? 0)
        }
    }
}
