import Core
import Testing

@testable import Gossip

@Suite struct ProposerTests {
    /// Without its own promise on disk, a restarted node could use the ballot for another view.
    @Test func `the promises of all other voters do not start the second phase`() {
        let ids = (0..<3).map(ViewCluster.id)
        let voters = Voters(ids.map { VoterID(node: $0, disk: 1) })
        let view = View(number: 2, lineage: 1 << 40, servers: [], voters: voters)
        var proposer = Proposer(
            ballot: Ballot(round: 1, proposer: ids[0]), electorate: .voters(voters), view: view)
        let outcomes = ids.reversed().map { proposer.promise(nil, from: $0) }
        #expect(outcomes == [.waiting, .waiting, .promised(view)])
    }
}
