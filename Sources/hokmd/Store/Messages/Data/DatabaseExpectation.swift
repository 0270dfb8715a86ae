package import ClusterModel

/// What a node requires of a database before it uses it.
package struct DatabaseExpectation: Equatable, Sendable {
    package let owner: DatabaseOwner
    package let floor: StoreView.Floor
    /// The *watermark*: the latest batch of this cluster that is known to have committed.
    package private(set) var watermark: StorePosition?
    private let awaitsImport: Bool

    package init(in view: View, watermark: StorePosition?) {
        owner = DatabaseOwner(lineage: view.lineage, view: view.number)
        floor = view.store?.floor ?? .init()
        awaitsImport = view.awaitsImport
        require(watermark)
    }

    package mutating func require(_ commit: StorePosition?) {
        if let commit, commit.isRelated(to: owner.lineage) { watermark.advance(to: commit) }
    }

    /// Nil if the database has all that the cluster has committed, and no later primary has acquired it.
    package func objection(to state: DatabaseState) -> DatabaseObjection? {
        guard !awaitsImport else { return .notImported }
        if let position = state.position {
            guard position.isRelated(to: owner.lineage) else { return .otherCluster }
            guard position.reaches(floor, in: owner.lineage),
                watermark?.isNewer(than: position) != true
            else { return .rolledBack }
        } else if watermark != nil || floor.number > 0 {
            return .empty
        }
        let isSuperseded =
            Lineage.areRelated(state.owner.lineage, owner.lineage)
            && (state.owner.lineage, state.owner.view) > (owner.lineage, owner.view)
        return isSuperseded ? .superseded : nil
    }
}

/// The reason why a node refuses to use a database, although the database works.
package enum DatabaseObjection: String, CaseIterable, Sendable {
    case notImported = "the cluster has not imported the files of release 0.3.0 yet"
    case otherCluster = "it has the data of another cluster"
    case empty = "it is empty, although this cluster has stored data"
    case rolledBack = "it has gone back in time, and lacks commits of this cluster"
    case superseded = "a primary of a later view has used it"
    case otherKey = "its rooms are encrypted with a key that this node lacks"

    package var failure: StoreFailure { StoreFailure(rawValue) }
}
