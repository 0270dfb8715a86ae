internal import ClusterModel

/// Tells a cluster from its copy (docs/decisions/copies.md).
///
/// A backup has the configuration, but no view. So a cluster that is founded from it has another lineage than the
/// one that its configuration names, until an operator says that the original is gone.
package enum Standing: Sendable {
    /// The node has no view yet, or not the version that its view names.
    case unknown
    /// The cluster must change nothing outside.
    case copy
    case original
}

/// What `hokmd restore` has left for the node's first start.
package enum RestoreNote: String, Codable, Sendable {
    /// A cluster that the node founds is a copy, also if the backup has no configuration.
    case unconfirmed
    /// An operator has said that the original is gone.
    case confirmed
}

extension ConfigurationVersion {
    func belongs(to view: View) -> Bool { Lineage.areRelated(lineage, view.lineage) }

    /// The lineage that the next version names.
    func nextLineage(in view: View, after restoration: RestoreNote?) -> UInt64 {
        let isOriginal = revision == 0 ? restoration == nil : belongs(to: view)
        return isOriginal || restoration == .confirmed ? view.lineage : lineage
    }
}
