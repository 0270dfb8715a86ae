package import Gossip
package import Monitoring

/// What the import of earlier releases' files waits for. It is the field `migration` of the status.
package struct ImportReport: Codable, Equatable {
    /// The released values of the field.
    enum State: String, Codable {
        /// The view has no store yet.
        case keepers
        case entering
    }

    var state: State
    /// The nodes that run an incompatible release.
    var heldBy: [String]
    var waitsFor: String?

    /// Why a node is not ready, and why the store answers no query.
    package static let running =
        "the files of an earlier release are being imported; see hokmd status"

    /// Nil if the store is in use, and this node has nothing to add to it.
    ///
    /// - Parameter obstacle: what this node's `Importer` waits for.
    package init?(_ snapshot: ClusterSnapshot, obstacle: String?) {
        guard let view = snapshot.view else { return nil }
        heldBy = snapshot.participants.filter { !$0.metadata.canLink }.map(\.name)
        guard view.awaitsImport || obstacle != nil else { return nil }
        state = view.store == nil ? .keepers : .entering
        waitsFor =
            if !snapshot.seesMajority {
                "a majority of the voters"
            } else if view.store == nil, !heldBy.isEmpty {
                "the stop of these nodes"
            } else if view.store == nil {
                "the next view"
            } else if let obstacle {
                obstacle
            } else if view.servers.isEmpty {
                "a running server"
            } else {
                "the primary \(snapshot.replicaNames.first ?? "of the store"), whose status has more"
            }
    }

    /// The line of `hokmd status`.
    package var text: String {
        let format =
            switch state {
            case .keepers: "the files of release 0.3.0"
            case .entering: "migrating from the files of release 0.3.0"
            }
        return format + (heldBy.isEmpty ? "" : ", for \(heldBy.joined(separator: " "))")
            + (waitsFor.map { "; the migration waits for \($0)" } ?? "")
    }

    package var cause: AlarmCause? {
        waitsFor.map {
            .advising(
                .migrationSlow, "The migration from the format of 0.3.0 waits for \($0).")
        }
    }
}
