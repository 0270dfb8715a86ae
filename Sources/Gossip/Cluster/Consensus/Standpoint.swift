internal import Core

/// What one node knows about its cluster at one moment. `ViewMachine` hands it to the parts that base decisions on
/// it, such as `Recovery` and `StoreChanges`, which can't change any of it.
struct Standpoint {
    let configuration: ViewMachine.Configuration
    let voterID: VoterID
    /// The newest view that the node knows.
    let view: View
    let evidence: Evidence
    let seesMajority: Bool
    /// False after the node's disk has failed.
    let canVote: Bool
    let now: Instant

    var id: NodeID { configuration.id }
    var timing: ViewTiming { configuration.timing }
    var replicaPlan: ReplicaPlan { ReplicaPlan(view: view, evidence: evidence, now: now) }

    /// The present members that may take part in the view.
    var survivors: [NodeID] {
        evidence.present.filter { evidence.mayTakePart($0, in: view) }.map(\.id)
    }

    /// Whether a voter is present with the disk that has its promises.
    func isReachable(_ voter: VoterID) -> Bool {
        guard voter.node != id else { return voter == voterID && canVote }
        return evidence.isPresent(voter.node)
            && evidence.member(voter.node)?.metadata.disk == voter.disk
    }
}
